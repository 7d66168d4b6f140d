package main

import "slices"

// mapStatements use the maps m and alias of programStart, and maps of their own.
var mapStatements = slices.Concat(
	exact(
		"m[#N % 4] = #N", "alias[#I] += #N", "m[#I]++", "v.a = m[#N % 4]", "delete(alias, #N % 4)", "v.a = uint8(len(alias))",
		"{\nn, ok := m[#I]\nv.a = n + digits(ok)\n}", "m[0], m[#I] = alias[1], m[0]",
		"alias = make(map[uint8]uint8, v.b)", "if #C {\nalias = nil\n}", "m, alias = alias, m",
		"alias = nil\ndelete(alias, 1)\nv.a = alias[1] + uint8(len(alias))\nif #C {\nalias[1] = 1\n}",
		"alias = table(m)", "v.a = digits(m == nil, alias != nil)", "box = m\nbox.(map[uint8]uint8)[#I] = #N",
		"{\nwords := map[string]plain{`a`: {#N}}\nwords[#W] = r.inner\ndelete(words, #W)\nr.inner = words[#W]\nv.a = uint8(len(words))\n}",
		"{\ncells := map[bool]*cell{#C: r}\nif c := cells[#C]; c != nil {\nc.n = #N\n}\n}",
		"{\nlists := map[int8][]uint8{-1: #S, 1: v.t}\nlists[v.c] = v.s\nlists[-1] = push(lists[-1], #N)\nv.t = lists[v.c]\n}",
		"{\nnested := map[int64]map[uint8]uint8{v.d: m}\nnested[v.d][#I] = #N\nv.a = nested[0][1]\n}",
	),
	loose(
		"for key := range m {\nv.a = key\n}", "clear(m)", "for _, n := range #S {\nm[n] = n\n}", "for n := range v.b {\ndelete(m, n)\n}",
		"v.a = m[1] + enter(alias, #I)", "m[1] += enter(alias, #I)", "v.a = uint8(len(m)) + enter(alias, #I)",
		"v.a = enter(alias, #I) + m[1]", "m[v.a] = put(&v.a, #K)", "v.a = map[plain]uint8{r.inner: 3}[plain{#N}]",
		"v.a = map[uint8]uint8{v.b % 2: #N, 0: 2}[0]",
	),
)
