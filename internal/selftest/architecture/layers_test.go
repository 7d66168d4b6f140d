//go:build extended

package architecture

import (
	"path"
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
// Released nested modules import loopback, sample, harness, proof and sqlserver
// by these paths.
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

const layersRule = "internal packages are imported only from their layer and above"

var layerRules = []rule{
	importRule(layersRule, "a service must not carry the code that tests it, nor a checker the project's tests",
		func(f *file, importPath string) string {
			dir, isLocal := local(importPath)
			if !isLocal {
				return ""
			}
			// The public packages have rules of their own.
			if !under(dir, "internal") && !under(f.dir(), "internal") {
				return ""
			}
			// Only the verifier compiles the proofs beside a core.
			if under(dir, "internal/proof") && strings.HasPrefix(path.Base(f.path), "proof") {
				return ""
			}
			if own, imported := layerOf(f.dir()), layerOf(dir); imported > own {
				return "a package of " + imported.String() + ", from " + own.String()
			}
			return ""
		}),
}

var layerFixtures = []fixture{
	{layersRule, "downward", map[string]string{
		"host/a.go":                  importing("host", "~/internal/wire"),
		"explore/a.go":               importing("explore", "~/internal/check/scc", "~/internal/wire"),
		"kv/kvtest/a.go":             importing("kvtest", "~/internal/harness/sim"),
		"internal/selftest/api/a.go": importing("api", "~/internal/harness/sim"),
		"raft/proof_log.go":          importing("raft", "~/internal/proof"),
		"raft/a_test.go":             importing("raft", "~/internal/selftest/audittest"),
	}, nil},
	{layersRule, "a service, a checker's part", one("host/a.go", importing("host", "~/internal/check/scc")), []string{"from production"}},
	{layersRule, "a service's part, a checker", one("internal/rpc/a.go", importing("rpc", "~/explore")), []string{"from production"}},
	{layersRule, "a checker, the harness", one("tla/a.go", importing("tla", "~/internal/harness/sim")), []string{"from the checkers"}},
	{layersRule, "a program, own tests", one("cmd/tenet/a.go", importing("main", "~/internal/selftest/docs")), []string{"own tests"}},
}
