package rerun

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCommandNamesThePackageAndTags(t *testing.T) {
	info := &debug.BuildInfo{
		Path:     "example.com/vote.test",
		Settings: []debug.BuildSetting{{Key: "-tags", Value: "a,b"}},
	}
	require.Equal(t, `go test example.com/vote -tags=a,b -run='^Fuzz$'`, command(info, "^Fuzz$"))
}

func TestCommandNamesTheDirectoryOfAnUnknownPackage(t *testing.T) {
	for _, path := range []string{"", "command-line-arguments.test"} {
		require.Regexp(t, `^go test -C '.*rerun' -run='Fuzz'$`, command(&debug.BuildInfo{Path: path}, "Fuzz"))
	}
}
