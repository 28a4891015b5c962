/** Demos that must print the same on Windows as on Linux. The second one runs unit tests. */
export const SAME_OUTPUT = ['chapters/04-zab.ts', 'chapters/07-watches.ts --broken parent-not-told']
