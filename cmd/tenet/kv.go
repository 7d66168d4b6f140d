package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// kvProgram is in module kv/server, so that this module does not need gRPC.
const kvProgram = "tenet-kv"

func newKV() *cobra.Command {
	return &cobra.Command{
		Use:                "kv serve|get|put|del|watch|compact|status",
		Short:              "Run or use an etcd-compatible key-value server",
		Long:               "Runs the program " + kvProgram + ", which must be next to tenet or in PATH. See tenet kv --help.",
		Example:            "  tenet kv serve --dir data\n  tenet kv put users/ann Ann",
		DisableFlagParsing: true,
		RunE: func(_ *cobra.Command, args []string) error {
			program, err := findKV()
			if err != nil {
				return err
			}
			return become(program, args)
		},
	}
}

func findKV() (string, error) {
	if self, err := os.Executable(); err == nil {
		if program, err := exec.LookPath(filepath.Join(filepath.Dir(self), kvProgram)); err == nil {
			return program, nil
		}
	}
	if program, err := exec.LookPath(kvProgram); err == nil {
		return program, nil
	}
	return "", fmt.Errorf("%s not found beside tenet or in PATH. Install it:\n\n  %s", kvProgram, installKV(debug.ReadBuildInfo()))
}

// pseudoVersion matches the end of a pseudo-version, and captures its commit.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})$`)

// installKV returns instructions to install the tenet-kv that fits this build.
func installKV(info *debug.BuildInfo, ok bool) string {
	const install = "go install github.com/tenet-go/tenet/kv/server/cmd/" + kvProgram + "@"
	// Only a downloaded module has a checksum. A build in a checkout may have a
	// version too, but its commit may be unpublished or modified.
	if !ok || info.Main.Sum == "" {
		return install + "main\n\nor, in a checkout of Tenet:\n\n  go install ./kv/server/cmd/" + kvProgram
	}
	// A pseudo-version derives from the tags of one module, so it need not be
	// valid for kv/server. Its commit is.
	if match := pseudoVersion.FindStringSubmatch(info.Main.Version); match != nil {
		return install + match[1]
	}
	// A release vX.Y.Z also has the tag kv/server/vX.Y.Z.
	return install + info.Main.Version
}
