//go:build extended

package architecture

import (
	"path"
	"strings"
)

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
