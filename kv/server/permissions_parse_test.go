package server

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func TestPermissionsAsEditorsSaveThem(t *testing.T) {
	const line = "billing write invoices/"
	for _, text := range []string{"\ufeff" + line + "\r\n", "# note\r" + line, "\xff\xfe" + strings.Join(strings.Split(line, ""), "\x00") + "\x00"} {
		p, err := ParsePermissions(text)
		require.NoError(t, err)
		require.True(t, p.users["billing"].write.cover(kv.Prefix("invoices/1")))
		require.Empty(t, p.Warnings())
	}
	for text, warning := range map[string]string{
		"a write b/*": "no wildcards", "* read b/": "no wildcards", "a read ''": "its quotes", "a read “b/”": "its quotes",
		"a,b read c/": "comma", "a\u200b read b/": "invisible", `a read "b/*"`: "",
	} {
		p, err := ParsePermissions(text)
		require.NoError(t, err)
		require.Len(t, p.Warnings(), min(len(warning), 1), text)
		require.Contains(t, strings.Join(p.Warnings(), ""), warning)
	}
}

func TestACarriageReturnDoesNotEndAComment(t *testing.T) {
	p, err := ParsePermissions("a read b/\n# removed:\rb write \"\"\n")
	require.NoError(t, err)
	require.NotContains(t, p.users, "b")
	require.Len(t, p.Warnings(), 1)
}
