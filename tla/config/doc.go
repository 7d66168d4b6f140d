// Package config parses TLC's configuration files, for protocol authors;
// [github.com/tenet-go/tenet/tla.Load] calls it. A configuration names the
// properties to check and gives the constants their values.
//
// [Parse] accepts what TLC accepts, the keywords of all TLC versions, and
// negative numbers. Unlike TLC, it rejects invalid names and unterminated
// comments.
package config
