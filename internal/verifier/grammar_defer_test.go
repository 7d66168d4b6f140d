package main

import "slices"

// deferredCalls have defer statements, and iterators with a loop and a defer.
// Integers may not wrap around in a function literal, so these only copy them.
var deferredCalls = slices.Concat(
	exact(
		"func() {\ndefer put(&v.a, #L)\nv.a = #K\n}()",
		"func() {\ndefer put(&v.a, #L)\ndefer func() { r.n = v.a }()\nv.a = #K\n}()",
		"func() {\nif v.b #O 1 {\nreturn\n}\ndefer put(&v.a, #L)\nv.a = #K\n}()",
		"func() {\nvar setter accessor = v.x\ndefer setter.set(v.a)\nv.a = #K\n}()",
		"v.a = func() (n uint8) {\ndefer func() { n = #K }()\nreturn #L\n}()",
		"v.a = func() uint8 {\nn := #L\ndefer func() { n = #K }()\nreturn n\n}()",
	),
	loose(
		"func() {\nif v.b #O 1 {\ndefer put(&v.a, #K)\n}\n}()",
		"func() {\nfor n := range v.b {\ndefer put(&v.a, n)\n}\n}()",
		"func() {\nfor n := range list(v.s).each {\ndefer put(&v.a, n)\n}\n}()",
		"func() {\ndefer clear(#S)\n}()",
		"for n := range func(yield func(uint8) bool) {\ndefer put(&r.n, #K)\nfor i := range v.b {\nif !yield(i) {\nreturn\n}\n}\n} {\n"+
			"if v.a = n; n #O 1 {\nbreak\n}\n}",
	),
)
