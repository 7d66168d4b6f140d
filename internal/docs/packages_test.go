package docs

import (
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	unlisted = regexp.MustCompile(`(^|/)(internal|testdata|bench)(/|$)`)
	audience = regexp.MustCompile(`for (applications|protocol authors|Tenet's own tests)`)
)

func TestPackagesNameTheirAudience(t *testing.T) {
	synopses := map[string]string{}
	for file, text := range files(t, ".go") {
		if unlisted.MatchString(file) || strings.HasSuffix(file, "_test.go") {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.PackageClauseOnly|parser.ParseComments)
		require.NoError(t, err)
		if parsed.Name.Name != "main" {
			synopses[path.Dir(file)] += new(doc.Package).Synopsis(parsed.Doc.Text())
		}
	}
	for dir, synopsis := range synopses {
		assert.True(t, audience.MatchString(synopsis), "%s: the first sentence must match %q: %s", dir, audience, synopsis)
	}
}
