// Package paged holds data that may exceed memory, for Tenet's own tests and
// model checker. A [File] is a temporary file. A [Pool] keeps the recently used
// pages of its arrays in memory, and the other pages in such a file.
package paged
