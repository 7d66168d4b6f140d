// Package private keeps calls between Tenet's own packages out of its API.
//
// A function or method that only Tenet may call or implement takes a [Key]. The
// compiler checks such a call like any other. Users cannot name the type. They
// can obtain a value through a generic function, but such calls are unsupported.
package private

// Key is a parameter that only Tenet's packages can name. Its field
// keeps a plain struct{}{} from being assignable to it.
type Key struct{ _ unnameable }

type unnameable struct{}
