// Package scan has the parts that the text decoders share: a bounded [Window]
// over a stream that tracks lines and columns, an [Error] with a position, and
// a [Cache] that maps bytes to values without allocating.
package scan
