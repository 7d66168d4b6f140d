//go:build extended

package remedies

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"
)

// serverTable has the rows for tenet-kv. That is a nested module, so it has its own driver.
const serverTable = "kv/server/cmd/tenet-kv/remedies_linux_test.go"

// serverRows returns what the rows in serverTable quote.
func serverRows(t *testing.T) []remedy {
	source, err := fs.ReadFile(repository, serverTable)
	require.NoError(t, err)
	file, err := parser.ParseFile(token.NewFileSet(), serverTable, source, parser.SkipObjectResolution)
	require.NoError(t, err)

	var rows []remedy
	ast.Inspect(file, func(n ast.Node) bool {
		field, ok := n.(*ast.KeyValueExpr)
		if !ok {
			return true
		}
		key, ok := field.Key.(*ast.Ident)
		if !ok {
			return true
		}
		texts := literalsIn(field.Value)
		switch key.Name {
		case "name": // the first field of each row
			rows = append(rows, remedy{name: texts[0]})
		case "advice":
			rows[len(rows)-1].advice = texts
		case "manual":
			row := &rows[len(rows)-1]
			for i := 0; i < len(texts); i += 2 {
				row.manual = append(row.manual, quote{texts[i], texts[i+1]})
			}
		}
		return false
	})
	require.NotEmpty(t, rows)
	return rows
}

func literalsIn(e ast.Expr) (texts []string) {
	ast.Inspect(e, func(n ast.Node) bool {
		expression, ok := n.(ast.Expr)
		if !ok {
			return true
		}
		text, isString := concatenate(expression)
		if isString {
			texts = append(texts, text)
		}
		return !isString
	})
	return texts
}
