// Package page draws a history and its verdict, for applications that report
// violations. [Write] produces a self-contained HTML page, and [Text] a few
// lines for a terminal.
//
// Both show the failing operations of a [Page]. The HTML page adds the
// operations around them, up to a few hundred, and states how many it omits.
// The package depends on no engine or model: the caller supplies the verdict.
//
// Text from the history is escaped, unprintable characters are shown as escape
// sequences, and long values are abbreviated. The page has one constant script,
// and its content security policy forbids any other.
package page
