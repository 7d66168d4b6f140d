//go:build extended

package architecture

import (
	"go/ast"
	"path"
	"slices"
	"strings"
)

const onlyCores = "only cores and checkers define or wrap machines"

var machineRules = []rule{
	{onlyCores, "a host must run the very machine that is explored: move the rule into the core and its spec", wrappers},
}

// hosts run a core without wrapping it. The participants of twopc/coordinator are
// not nodes, so it cannot use package host. internal/proof is a checker, with the
// model of a host for which the code proofs hold. examples/ownhost shows users how
// to write a host.
var hosts = []string{"host/internal/loop", "twopc/coordinator", "internal/proof", "examples/ownhost"}

// mayDefineMachines reports whether a directory is a core, a checker, or an
// example of writing a protocol.
func mayDefineMachines(dir string) bool {
	return mustBePure(dir) || strings.HasSuffix(dir, "test") ||
		under(dir, "internal/check/protocols") && strings.HasSuffix(dir, "model") ||
		underAny(dir, "machine", "explore", "tla", "cmd/tenet/internal/limits", "internal/selftest/register", "internal/harness/sim/bare", "examples/ownprotocol")
}

// wrappers finds, in all other packages, the methods of machines, protocols and
// storages, and the structs that embed one of these. Of those packages only the
// hosts may call Step.
func wrappers(t *tree) []violation {
	var found []violation
	machines := machineTypes(t)
	for _, f := range t.source() {
		if mayDefineMachines(f.dir()) {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && f.isMachineMethod(n.Name.Name, n.Type) {
					found = append(found, t.violationf(n.Pos(), "defines %s for %s", n.Name.Name, f.typeName(n.Recv.List[0].Type)))
					return false
				}
			case *ast.StructType:
				for _, field := range n.Fields.List {
					if name := f.typeName(field.Type); field.Names == nil && machines[name] {
						found = append(found, t.violationf(field.Pos(), "embeds %s", name))
					}
				}
			case *ast.CallExpr:
				method, isMethod := n.Fun.(*ast.SelectorExpr)
				if isMethod && method.Sel.Name == "Step" && len(n.Args) == 2 && !slices.Contains(hosts, f.dir()) && f.importsMachine() {
					found = append(found, t.violationf(n.Pos(), "steps a machine"))
				}
			}
			return true
		})
	}
	return found
}

func (f *file) importsMachine() bool {
	return slices.ContainsFunc(f.imports(), func(i imported) bool { return i.path == module+"/machine" })
}

// isMachineMethod reports whether a method is Step of a machine.Machine,
// Recover of a machine.Protocol, or Add of a machine.Durable.
func (f *file) isMachineMethod(name string, signature *ast.FuncType) bool {
	last := map[string]string{"Step": "machine.Output", "Recover": "machine.Output", "Add": "machine.Record"}[name]
	params := signature.Params.List
	return last != "" && len(params) > 0 && f.typeName(params[len(params)-1].Type) == last
}

// machineTypes returns the types that have one of these methods: their own, or
// that of a type that they embed or are an alias of.
func machineTypes(t *tree) map[string]bool {
	var found []string
	inheritors := map[string][]string{}
	for _, f := range t.source() {
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && f.isMachineMethod(n.Name.Name, n.Type) {
					found = append(found, f.typeName(n.Recv.List[0].Type))
				}
				return false
			case *ast.TypeSpec:
				name := f.typeName(n.Name)
				var fields []*ast.Field
				switch definition := n.Type.(type) {
				case *ast.StructType:
					fields = definition.Fields.List
				case *ast.InterfaceType:
					fields = definition.Methods.List
				default:
					fields = []*ast.Field{{Type: definition}}
				}
				for _, field := range fields {
					if field.Names == nil {
						inheritors[f.typeName(field.Type)] = append(inheritors[f.typeName(field.Type)], name)
					} else if method, is := field.Type.(*ast.FuncType); is && f.isMachineMethod(field.Names[0].Name, method) {
						found = append(found, name)
					}
				}
			}
			return true
		})
	}
	all := map[string]bool{}
	for i := 0; i < len(found); i++ {
		if !all[found[i]] {
			all[found[i]], found = true, append(found, inheritors[found[i]]...)
		}
	}
	return all
}

// typeName returns a named type of this module, or a pointer to one, as its
// directory and name, such as "kv/causal.Node". Otherwise it returns "".
func (f *file) typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return f.typeName(e.X)
	case *ast.IndexExpr:
		return f.typeName(e.X)
	case *ast.IndexListExpr:
		return f.typeName(e.X)
	case *ast.Ident:
		return f.dir() + "." + e.Name
	case *ast.SelectorExpr:
		x, _ := e.X.(*ast.Ident)
		for at, i := range f.imports() {
			name := path.Base(i.path)
			if given := f.syntax.Imports[at].Name; given != nil {
				name = given.Name
			}
			if dir, isLocal := local(i.path); isLocal && x != nil && x.Name == name {
				return dir + "." + e.Sel.Name
			}
		}
	}
	return ""
}

// withCore returns a tree with the contract, a core, and a file that uses both.
func withCore(name string, lines ...string) map[string]string {
	const contract = `import m "` + module + `/machine"`
	return map[string]string{
		"machine/a.go": goFile("machine", "type Machine interface{ Step(Input, *Output) }", "type Auditor interface{ Machine }"),
		"paxos/a.go": goFile("paxos", contract, "func (*Node) Step(m.Input, *m.Output) {}", "func (*Storage) Add(m.Record) error",
			"func (Protocol) Recover(m.NodeID, m.Durable, *m.Output) m.Machine"),
		name: goFile("p", slices.Insert(lines, 0, contract+`; import "`+module+`/paxos"`)...),
	}
}

const aStep = "func (n node) Step(in m.Input, out *m.Output) { n.inner.Step(in, out) }"

var machineFixtures = []fixture{
	{onlyCores, "a Step", withCore("paxos/group/a.go", aStep), []string{"paxos/group/a.go:4: defines Step for paxos/group.node"}},
	{onlyCores, "a Step in the host", withCore("host/a.go", aStep), []string{"host/a.go:4: defines Step"}},
	{onlyCores, "a protocol and a storage", withCore("replicated/a.go", "func (p) Recover(m.NodeID, m.Durable, *m.Output) m.Machine", "func (*s[T]) Add(r m.Record) error"),
		[]string{"defines Recover for replicated.p", "defines Add for replicated.s"}},
	{onlyCores, "embedding", withCore("kv/causal/group/a.go", "type a struct{ *paxos.Node; paxos.Protocol; *paxos.Storage; m.Auditor }"),
		[]string{"embeds paxos.Node", "embeds paxos.Protocol", "embeds paxos.Storage", "embeds machine.Auditor"}},
	{onlyCores, "embedding an alias", withCore("paxos/group/a.go", "type n = paxos.Node", "type a struct{ n }"), []string{"embeds paxos/group.n"}},
	{onlyCores, "stepping outside the host", withCore("paxos/group/a.go", "func f(n *paxos.Node) { n.Step(m.Flush{}, &m.Output{}) }"), []string{"steps a machine"}},
	{onlyCores, "recovering for a look", withCore("replicated/a.go", "var n = paxos.Protocol{}.Recover(1, nil, new(m.Output))"), nil},
	{onlyCores, "the host steps", withCore("host/internal/loop/a.go", "type loop struct{ machine m.Machine; out m.Output }"), nil},
	{onlyCores, "looking at a machine", withCore("paxos/group/a.go", "type a struct{ n *paxos.Node; paxos.Ballot }", "func (a) Step(n int) {}"), nil},
	{onlyCores, "a core", withCore("kv/causal/a.go", aStep), nil},
	{onlyCores, "a checker", withCore("paxos/paxostest/a.go", aStep, "type a struct{ *paxos.Node }"), nil},
	{onlyCores, "a test", withCore("paxos/group/a_test.go", aStep), nil},
}
