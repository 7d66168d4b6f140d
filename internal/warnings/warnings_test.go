package warnings_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/warnings"
)

func TestOnlyWarningsReachTheDefaultLogger(t *testing.T) {
	var out strings.Builder
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&out, nil)))

	logger := warnings.Logger(nil).With("node", 1).WithGroup("g")
	logger.Info("routine")
	warnings.Logger(slog.New(slog.DiscardHandler)).Error("unwanted")
	require.Empty(t, out.String())
	logger.Warn("trouble")
	require.Contains(t, out.String(), "msg=trouble node=1")
}
