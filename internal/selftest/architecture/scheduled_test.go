//go:build extended

package architecture

import (
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strings"
)

const (
	schedPackage = module + "/internal/sched"
	scheduled    = "simulated code uses the scheduler"
)

// simulated are the packages that the deterministic simulator runs, besides the
// packages group and grouptest of the protocols.
var simulated = []string{
	"host", "host/blob", "host/transport", "host/transport/transporttest", "host/wal", "replicated", "recovery",
	"lock/client", "kv/client", "kv/shard/client", "kv/cluster", "kv/discovery", "detector/gossip", "twopc/coordinator",
	"internal/tick", "internal/rpc", "internal/pinning", "internal/roster", "internal/harness/sim/bare", "internal/harness/sim/cluster", "internal/harness/sim/hosted", "internal/harness/contract",
	"internal/harness/sim/named", "internal/harness/firewall", "internal/admission",
}

// unsimulated are their files that the simulator never enters.
var unsimulated = []string{"host/transport/credentials.go", "host/transport/inspect.go", "host/transport/share.go", "detector/gossip/socket.go"}

// unscheduled are the names that package sched replaces, by import path.
var unscheduled = map[string][]string{
	"time":         clocks,
	"context":      {"WithTimeout", "WithTimeoutCause", "WithDeadline", "WithDeadlineCause", "AfterFunc"},
	"sync":         {"WaitGroup", "Cond"},
	"runtime":      {"Gosched"},
	"crypto/rand":  {"Read", "Text", "Int", "Reader"},
	"math/rand/v2": {"N", "Int", "IntN", "Int64", "Int64N", "Uint32", "Uint64", "Uint64N", "Float64", "Perm", "Shuffle"},
}

var scheduledRules = []rule{
	{scheduled, "otherwise a seed does not decide a run of the simulator: see package sched", func(t *tree) []violation {
		var found []violation
		for _, f := range t.source() {
			protocol, _ := protocolOf(f.dir())
			isGroup := protocol != "" && contains([]string{"group", "grouptest"}, path.Base(f.dir()))
			if (isGroup || underAny(f.dir(), "host/internal", "replicated/internal", "internal/harness/services") || contains(simulated, f.dir())) && !contains(unsimulated, f.path) {
				found = append(found, escapes(t, f)...)
			}
		}
		return found
	}},
}

func escapes(t *tree, f *file) (found []violation) {
	names := map[string]string{}
	for _, i := range f.imports() {
		names[path.Base(strings.TrimSuffix(i.path, "/v2"))] = i.path
	}
	wraps := func(channel ast.Expr, wrappers ...string) bool {
		call, isCall := channel.(*ast.CallExpr)
		if !isCall {
			return false
		}
		p, name := qualified(call.Fun, names)
		return p == schedPackage && contains(wrappers, name)
	}
	inSelect := map[ast.Node]bool{}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			found = append(found, t.violationf(n.Pos(), "has a go statement"))
		case *ast.SelectStmt:
			clauses := n.Body.List
			polls := slices.ContainsFunc(clauses, func(c ast.Stmt) bool { return c.(*ast.CommClause).Comm == nil })
			if polls && len(clauses) > 2 {
				found = append(found, t.violationf(n.Pos(), "lets Go choose among several cases"))
			}
			for i, c := range clauses {
				receive, wrapper := receiveOf(c.(*ast.CommClause).Comm), "Case"
				if inSelect[receive] = true; i == len(clauses)-1 {
					wrapper = "Wait"
				}
				if !polls && (receive == nil && wrapper == "Wait" || receive != nil && !wraps(receive.X, wrapper)) {
					found = append(found, t.violationf(c.Pos(), "expected a receive from sched.%s", wrapper))
				}
			}
		case *ast.UnaryExpr:
			if n.Op == token.ARROW && !inSelect[n] && !wraps(n.X, "Wait") {
				found = append(found, t.violationf(n.Pos(), "expected a receive from sched.Wait"))
			}
		case *ast.SelectorExpr:
			if p, name := qualified(n, names); contains(unscheduled[p], name) {
				found = append(found, t.violationf(n.Pos(), "uses %s.%s", p, name))
			}
		}
		return true
	})
	return found
}

// receiveOf returns the receive operation of a case, or nil.
func receiveOf(comm ast.Stmt) (receive *ast.UnaryExpr) {
	switch s := comm.(type) {
	case *ast.ExprStmt:
		receive, _ = s.X.(*ast.UnaryExpr)
	case *ast.AssignStmt:
		receive, _ = s.Rhs[0].(*ast.UnaryExpr)
	}
	return receive
}

func hostCode(body string) map[string]string {
	return one("host/a.go", goFile("host", `import ("time"; "math/rand/v2"; "`+schedPackage+`")`, "func f() {"+body+"}"))
}

var scheduledFixtures = []fixture{
	{scheduled, "scheduled", hostCode("s.Go(f); select { case <-sched.Case(s, a): case x := <-sched.Wait(s, b): }; select { case <-a: default: }"), nil},
	{scheduled, "the runtime", hostCode("go f(); time.Sleep(rand.N(d))"), []string{"go statement", "uses time.Sleep", "uses math/rand/v2.N"}},
	{scheduled, "a receive", hostCode("<-a"), []string{"sched.Wait"}},
	{scheduled, "a select in the wrong order", hostCode("select { case <-sched.Wait(s, a): case <-sched.Case(s, b): }"), []string{"sched.Case", "sched.Wait"}},
	{scheduled, "a random choice", hostCode("select { case <-a: case <-b: default: }"), []string{"lets Go choose"}},
}
