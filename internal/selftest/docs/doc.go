// Package docs checks the documentation, for Tenet's own tests.
//
//   - Relative links and their anchors resolve, and so do the pages and headings
//     that Go code cites.
//   - The pages, headings, Go names, commands and flags that a string of
//     production code names exist. A flag without a command must exist on each
//     command that prints the string.
//   - Every page of the manual is in its index.
//   - The reference of settings and metrics matches the code; -update rewrites it.
//   - A go block is an excerpt of one Go file of the repository. Whitespace and
//     comments are ignored, and a line "// ..." skips any code.
//   - Each tenet command, in an sh block or in inline code, has real subcommands
//     and flags. Each go test command has a real package and test.
//   - A go test command has -tags extended and TENET_FULL=1 if the tests that it
//     names need them. This holds for the code blocks of Go comments too.
//   - The blocks that open with "sh run" are executed by bash, in a directory
//     that holds a copy of spec and that the blocks of a page share. A command
//     must succeed, or end its line with "# exits with N".
//   - The comment of each protocol's package begins with an excerpt of an Example
//     that has an Output, and names its audience later. The excerpt omits error
//     checks. Every other importable package names its audience in its first
//     sentence.
//   - Packages for Tenet's own tests are deprecated, except the fuzz targets.
//   - A doc comment of a public package names a page only as a link.
//   - No line outside a code block is wider than 160 columns, and the words that
//     docs/start/glossary.md replaces do not occur.
//
// The tenet commands and their flags, and the "sh run" blocks, are checked only
// with TENET_FULL=1, as in the check manual/commands.
package docs
