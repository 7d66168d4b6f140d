// Package edn decodes EDN (github.com/edn-format/edn) to history.Value, for
// applications that read Jepsen's files. It reads a stream, with limits on
// memory and depth.
//
// It also accepts Clojure's extensions: ratios, hexadecimal integers (in
// #object[...]), ##Inf and ##NaN, namespaced maps #:ns{...}, metadata (which it
// drops), and any tag. It rejects what may indicate corruption: repeated set
// elements and map keys, mismatched brackets, invalid numbers and invalid
// UTF-8.
//
// EDN values without their own kind in history.Value become the nearest value:
// a character becomes a string of one character, and a ratio or a decimal with
// the suffix M becomes the nearest float. Lists and vectors are one kind. Big
// integers that fit in 64 bits are integers.
package edn
