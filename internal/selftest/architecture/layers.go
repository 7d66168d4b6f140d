package architecture

import (
	"slices"
	"strings"
)

// layer orders the code of the module. A package imports no internal package of a
// higher layer.
type layer int

const (
	// production runs in users' services.
	production layer = iota
	// checkers are the tools that users run, and their parts.
	checkers
	// wholeServices are the harness and the programs that run it.
	wholeServices
	// ownTests are the tests of this project, which only tests may import.
	ownTests
)

func (l layer) String() string {
	return [...]string{"production", "the checkers", "the harness", "the project's own tests"}[l]
}

// internalLayers has the entries of internal that are not parts of production.
var internalLayers = map[string]layer{
	"internal/check":     checkers,
	"internal/loopback":  checkers,
	"internal/sample":    checkers,
	"internal/proof":     checkers,
	"internal/harness":   wholeServices,
	"internal/protocols": wholeServices, // it lists the protocols' test packages
	"internal/sqlserver": ownTests,
	"internal/selftest":  ownTests,
}

// layerOf returns the layer of a directory.
func layerOf(dir string) layer {
	for root, l := range internalLayers {
		if under(dir, root) {
			return l
		}
	}
	isTestPackage := func(name string) bool { return strings.HasSuffix(name, "test") || name == "processes" }
	switch {
	case underAny(dir, "explore", "tla", "linearizability", "spec", "faulttest"):
		return checkers
	case underAny(dir, "cmd", "mutants", "fuzz"):
		return wholeServices
	case slices.ContainsFunc(strings.Split(dir, "/"), isTestPackage): // such as kv/kvtest
		return wholeServices
	}
	return production
}

// IsProduction reports whether the code in a directory runs in users' services.
// The directory is relative to the root of the checkout, with slashes.
func IsProduction(dir string) bool {
	// These obey the import rules of production, or are modules of their own, but
	// no service imports them.
	if underAny(dir, "examples", "bench", "internal/verifier") {
		return false
	}
	return layerOf(dir) == production
}

// under reports whether the folder dir is root or lies below it.
func under(dir, root string) bool { return dir == root || strings.HasPrefix(dir, root+"/") }

func underAny(dir string, roots ...string) bool {
	for _, root := range roots {
		if under(dir, root) {
			return true
		}
	}
	return false
}
