// Package provenance says what a published figure was measured on.
package provenance

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
)

// Sentence names the commit of the current directory, Go's version and the CPU.
func Sentence(ctx context.Context) string {
	return fmt.Sprintf("Measured at commit %s with %s on %d cores (%s).", commit(ctx), runtime.Version(), runtime.NumCPU(), cpu())
}

// commit has the suffix "-dirty" if a tracked file has been changed.
func commit(ctx context.Context) string {
	out, err := exec.CommandContext(ctx, "git", "describe", "--always", "--dirty", "--exclude=*").Output()
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(string(out))
}

var modelName = regexp.MustCompile(`(?m)^model name\s*: (.*)$`)

// cpu returns the model, or only the architecture if the system names no model.
func cpu() string {
	info, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return runtime.GOARCH
	}
	match := modelName.FindSubmatch(info)
	if match == nil {
		return runtime.GOARCH
	}
	return string(match[1])
}
