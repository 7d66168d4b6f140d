// Package explain describes transaction anomalies in words, for applications
// that report them. [Text] writes findings for a terminal. A [Story] numbers
// the transactions of a finding T1, T2, ..., and has a sentence for each edge
// of a cycle that quotes the operations behind it.
package explain
