/** A diagram, before its files are written. */
export interface Drawing {
  /** The name of its files in `diagrams/`, without an extension. */
  readonly name: string
  /** What its text is made from: a command, or a file. */
  readonly from: string
  readonly text: string
  /**
   * The text is the picture itself, as SVG. Without this, Mermaid draws the picture from the text.
   */
  readonly isPicture?: true
}
