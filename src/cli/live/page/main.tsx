/** The entry of the live page. */
import { render } from 'preact'
import { App } from './app.tsx'
import './page.css'

render(<App />, document.body)
