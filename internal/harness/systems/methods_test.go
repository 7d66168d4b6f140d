//go:build extended

package systems

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/methods"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestEveryMethodIsCalled(t *testing.T) {
	calls, err := methods.Load()
	require.NoError(t, err)
	var all []*service.Description
	for _, system := range All() {
		gaps, err := calls.Gaps(system.Description)
		require.NoError(t, err)
		assert.Empty(t, gaps, system.Name)
		assert.NotEmpty(t, system.Description.API, system.Name)
		all = append(all, system.Description)
	}
	unlisted, err := calls.Unlisted(all...)
	require.NoError(t, err)
	assert.Empty(t, unlisted, "add these types to the API of a description")

	t.Run("the check can fail", func(t *testing.T) {
		d := &service.Description{API: []any{(*machine.Journal)(nil), (*replicated.Node)(nil)}, Uncalled: map[string]string{"Node.Fly": "it cannot"}}
		gaps, err := calls.Gaps(d)
		require.NoError(t, err)
		require.Regexp(t, `(?s)Journal\.\w+ is not called.*Node\.Fly is in Uncalled`, strings.Join(gaps, "\n"))
		unlisted, err := calls.Unlisted(d)
		require.NoError(t, err)
		require.Contains(t, unlisted, "github.com/tenet-go/tenet/replicated.Client")
	})
}
