// Package page draws the isolation levels and anomalies of a history, for
// applications that report them. [Write] produces one self-contained HTML page
// without scripts, using the sentences of package explain.
//
// Text from the history is escaped, unprintable characters are shown as escape
// sequences, and long values are abbreviated. The content security policy
// forbids scripts and external resources.
package page
