// Package zones is the linear-time engine for registers, for protocol authors;
// applications use [github.com/tenet-go/tenet/linearizability]. It applies if
// no value that is read was written twice, and uses the zones of Gibbons and
// Korach ("Testing shared memories", SIAM Journal on Computing 26(4), 1997,
// section 4).
package zones
