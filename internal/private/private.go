// Package private keeps calls between Tenet's own packages out of its API.
//
// A function or method that only Tenet may call or implement takes a [Key]. The
// compiler checks such a call like any other, and no user can write one.
package private

// Key is a parameter that only Tenet's packages can name and construct. Its field
// keeps a plain struct{}{} from being assignable to it.
type Key struct{ _ unnameable }

type unnameable struct{}
