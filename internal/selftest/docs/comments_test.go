//go:build extended

package docs

import (
	"go/ast"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// repository is the start of a link to one of the repository's files.
const repository = "https://github.com/tenet-go/tenet/blob/main/"

var (
	pageName       = regexp.MustCompile(`\bdocs/[\w/.-]*\w|[\w/.-]+\.md\b`)
	repositoryLink = regexp.MustCompile(regexp.QuoteMeta(repository) + `([\w/.-]*\w)(?:#([\w-]+))?`)
)

// publicFiles returns the parsed source files of the packages and commands that
// pkg.go.dev lists, by path.
func publicFiles(t *testing.T) map[string]*ast.File {
	all := map[string]*ast.File{}
	for file, text := range files(t, ".go") {
		if !unlisted.MatchString(file) && !strings.HasSuffix(file, "_test.go") {
			all[file] = parseGo(t, file, text)
		}
	}
	return all
}

func parseGo(t *testing.T, file, text string) *ast.File {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments|parser.SkipObjectResolution)
	require.NoError(t, err)
	return parsed
}

// publishedComments returns the comments of a file that pkg.go.dev shows. It
// removes the unexported declarations from the file.
func publishedComments(file *ast.File) []string {
	all := []string{file.Doc.Text()}
	if file.Name.Name == "main" {
		return all
	}
	ast.FileExports(file)
	for _, declaration := range file.Decls {
		if isMethodOfUnexportedType(declaration) {
			continue
		}
		ast.Inspect(declaration, func(node ast.Node) bool {
			if group, ok := node.(*ast.CommentGroup); ok {
				all = append(all, group.Text())
			}
			_, isBody := node.(*ast.BlockStmt)
			return !isBody
		})
	}
	return all
}

func isMethodOfUnexportedType(declaration ast.Decl) bool {
	function, ok := declaration.(*ast.FuncDecl)
	if !ok || function.Recv == nil {
		return false
	}
	// The type's name comes before its type parameters.
	for node := range ast.Preorder(function.Recv.List[0].Type) {
		if name, ok := node.(*ast.Ident); ok {
			return !name.IsExported()
		}
	}
	return false
}

// unlinkedPages returns the pages that the prose of a comment names outside
// links.
func unlinkedPages(blocks []comment.Block) (pages []string) {
	for _, block := range blocks {
		switch block := block.(type) {
		case *comment.List:
			for _, item := range block.Items {
				pages = append(pages, unlinkedPages(item.Content)...)
			}
		case *comment.Paragraph:
			for _, text := range block.Text {
				pages = append(pages, pageName.FindAllString(unlinkedText(text), -1)...)
			}
		}
	}
	return pages
}

func unlinkedText(text comment.Text) string {
	switch text := text.(type) {
	case comment.Plain:
		return string(text)
	case *comment.DocLink:
		// Without a link definition, [docs/page.md] is read as an import path.
		return text.ImportPath
	}
	return ""
}

func unlinkedPagesOfFile(file *ast.File) (pages []string) {
	for _, text := range publishedComments(file) {
		parsed := new(comment.Parser).Parse(text)
		pages = append(pages, unlinkedPages(parsed.Content)...)
	}
	return pages
}

// A reader of pkg.go.dev has no checkout in which to look up a path.
func TestDocCommentsLinkToPages(t *testing.T) {
	const sample = `// Package p: see docs/package.md, [docs/undefined.md] and [docs/linked.md].
//   - README.md
//
// [docs/linked.md]: ` + repository + `docs/linked.md
package p

// T: see docs/type.md and ` + repository + `docs/linked.md.
type T struct {
	F int // docs/field.md
	f int // docs/hidden.md
}

// M: see docs/method.md.
func (*T) M() {}

// M: see docs/hidden.md.
func (t[P]) M() {}

// f: see docs/hidden.md.
func f() {}
`
	want := []string{"docs/package.md", "docs/undefined.md", "README.md", "docs/type.md", "docs/field.md", "docs/method.md"}
	require.Equal(t, want, unlinkedPagesOfFile(parseGo(t, "p.go", sample)))

	for file, parsed := range publicFiles(t) {
		for _, page := range unlinkedPagesOfFile(parsed) {
			t.Errorf("%s: make %s a link that begins with %s", file, page, repository)
		}
	}
}

// brokenLinks returns the links to files or headings of the repository that do
// not exist.
func brokenLinks(source string) (broken []string) {
	for _, link := range repositoryLink.FindAllStringSubmatch(source, -1) {
		if file, anchor := link[1], link[2]; !resolves(file, "", anchor) {
			broken = append(broken, link[0])
		}
	}
	return broken
}

func TestCodeLinksToRealPages(t *testing.T) {
	require.Empty(t, brokenLinks("See "+repository+"docs/README.md."))
	require.Empty(t, brokenLinks(repository+"docs/README.md#start"))
	for _, broken := range []string{"docs/nowhere.md", "docs/README.md#nowhere"} {
		require.Equal(t, []string{repository + broken}, brokenLinks(repository+broken))
	}
	for file, source := range files(t, ".go") {
		if !strings.HasSuffix(file, "_test.go") { // tests may invent paths
			assert.Empty(t, brokenLinks(source), file)
		}
	}
}
