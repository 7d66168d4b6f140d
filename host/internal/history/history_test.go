package history

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/machine"
)

func TestWhichReportsAreKept(t *testing.T) {
	last := control.Progress{DirectoryID: "a", Incarnation: 1, Begin: 10, End: 20}
	for name, c := range map[string]struct {
		report control.Progress
		kept   bool
	}{
		"more records":      {control.Progress{DirectoryID: "a", Incarnation: 1, Begin: 10, End: 30}, true},
		"a restart":         {control.Progress{DirectoryID: "a", Incarnation: 2, Begin: 20, End: 30}, true},
		"an idle clone":     {control.Progress{DirectoryID: "a", Incarnation: 2, Begin: 20, End: 20}, false},
		"an old copy":       {control.Progress{DirectoryID: "a", Incarnation: 2, Begin: 15, End: 30}, false},
		"another directory": {control.Progress{DirectoryID: "b", Incarnation: 2}, true},
	} {
		h := New(nil, nil, nil)
		h.RecordProgress(2, last)
		h.RecordProgress(2, c.report)
		require.Equal(t, c.kept, h.Read().Progress[2] == c.report, name)
	}
}

func TestAFailedFlushIsRepeated(t *testing.T) {
	d := disktest.New(1)
	dir := d.Folder()
	h := New(nil, dir, slog.New(slog.DiscardHandler))
	h.Exclude(map[machine.NodeID]string{2: "two:1"})
	d.FailWrite(layout.HistoryFile + "*")
	h.Flush()
	require.True(t, h.dirty)
	h.Flush()
	text, err := layout.Read(dir, layout.HistoryFile)
	require.NoError(t, err)
	require.JSONEq(t, `{"witnesses": {"2": "two:1"}, "excluded": true}`, string(text))
}
