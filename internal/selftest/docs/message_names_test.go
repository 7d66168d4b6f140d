//go:build extended

package docs

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// markdownFile matches a page outside of docs too.
	markdownFile = regexp.MustCompile(`(?:^|[ (])((?:[a-z][\w-]*/)+\w+\.md|(?:README|CHANGELOG|CONTRIBUTING|SECURITY)\.md)\b`)
	// headingAfterPage is the other order than that of citation.
	headingAfterPage = regexp.MustCompile(`\b(docs/[\w/-]+\.md)(?:, | \(| under |, section )"([^"%]+)"`)
)

// Unlike TestCodeCitesRealPages, this sees a citation that is put together.
func TestMessagesCiteRealPages(t *testing.T) {
	checkMessages(t, readCodebase(t), func(m message) (faults []string) {
		for _, broken := range brokenCitations(m.text) {
			faults = append(faults, "no such page or heading: "+broken)
		}
		for _, c := range headingAfterPage.FindAllStringSubmatch(m.text, -1) {
			if !resolves(c[1], c[2], "") {
				faults = append(faults, "no such heading: "+c[0])
			}
		}
		for _, c := range markdownFile.FindAllStringSubmatch(m.text, -1) {
			if !resolves(c[1], "", "") {
				faults = append(faults, "no such page: "+c[1])
			}
		}
		return faults
	},
		message{"p.go", `"see docs/" + nothing + ".md"`},
		message{"p.go", `"see docs/README.md#" + nothing`},
		message{"p.go", `"see \"No" + "where\" in " + "docs/README.md"`},
		message{"p.go", `"see docs/README.md, \"Nowhere\""`},
		message{"p.go", `"see raft/NOTHING.md"`},
	)
}

// declarations has the names within each package and type, by the name of that.
// Packages or types with the same name share an entry.
type declarations map[string]map[string]bool

func (d declarations) add(owner, name string) {
	if d[owner] == nil {
		d[owner] = map[string]bool{}
	}
	d[owner][name] = true
}

// embeds begins the entry for a type whose fields and methods another one has too.
const embeds = "embeds "

func (c codebase) declarations() declarations {
	d := declarations{}
	for _, file := range c.files {
		for _, spec := range topLevelSpecs[*ast.ValueSpec](file) {
			for _, name := range spec.Names {
				d.add(file.Name.Name, name.Name)
			}
		}
		for _, spec := range topLevelSpecs[*ast.TypeSpec](file) {
			d.add(file.Name.Name, spec.Name.Name)
			d.addMembers(spec)
		}
		for _, declaration := range file.Decls {
			switch f, ok := declaration.(*ast.FuncDecl); {
			case ok && f.Recv == nil:
				d.add(file.Name.Name, f.Name.Name)
			case ok:
				d.add(typeName(f.Recv.List[0].Type), f.Name.Name)
			}
		}
	}
	return d
}

func (d declarations) addMembers(spec *ast.TypeSpec) {
	var members []*ast.Field
	switch definition := spec.Type.(type) {
	case *ast.StructType:
		members = definition.Fields.List
	case *ast.InterfaceType:
		members = definition.Methods.List
	default:
		d.add(spec.Name.Name, embeds+typeName(definition))
	}
	for _, member := range members {
		for _, name := range member.Names {
			d.add(spec.Name.Name, name.Name)
		}
		if member.Names == nil {
			d.add(spec.Name.Name, typeName(member.Type))
			d.add(spec.Name.Name, embeds+typeName(member.Type))
		}
	}
}

// typeName omits the package, the pointer and the type arguments.
func typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.IndexExpr:
		return typeName(e.X)
	case *ast.IndexListExpr:
		return typeName(e.X)
	}
	return ""
}

// has follows one level of embedding.
func (d declarations) has(owner, name string) bool {
	for member := range d[owner] {
		if embedded, ok := strings.CutPrefix(member, embeds); ok && d[embedded][name] {
			return true
		}
	}
	return d[owner][name]
}

// goName matches a name such as Config.Dir or replicated.Config.Dir.
var goName = regexp.MustCompile(`(?:^|[\s("\x60*\[])([A-Za-z]\w+(?:\.[A-Z][a-zA-Z]\w*)+)`)

// foreignNames begin with the name of one of our packages or types, but mean
// another's, a variable or a file.
var foreignNames = []string{
	"runtime.Goexit", "Tx.Stmt", "driver.Replay", "file.ID", "raft.RecoverCluster", "raft.ConfigurationStore",
	"FSM.Snapshot", "FSMSnapshot.Release", "RPCHeader.Addr", // compat/raft has only aliases of these types
}

func TestMessagesUseRealGoNames(t *testing.T) {
	c := readCodebase(t)
	d := c.declarations()
	checkMessages(t, c, func(m message) (faults []string) {
		for _, match := range goName.FindAllStringSubmatch(m.text, -1) {
			parts := strings.Split(match[1], ".")
			for i, name := range parts[1:] {
				owner := parts[i]
				if d[owner] == nil || slices.Contains(foreignNames, owner+"."+name) {
					break
				}
				if !d.has(owner, name) {
					faults = append(faults, "no such Go name: "+owner+"."+name)
				}
			}
		}
		return faults
	},
		message{"p.go", `"set Config.Nothing"`},
		message{"p.go", `"call replicated.Nothing"`},
		message{"p.go", `"set (replicated.Config" + ".Nothing)"`},
	)
}
