// Command fuzz measures the CPU time in which the fuzz targets find injected bugs.
// It prints a Markdown table.
//
//	go run -C bench/fuzz . -only '^textbook' -tries 10 -limit 30s
package main

import (
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"time"
)

//go:embed bugs.txt
var bugs string

var (
	only  = flag.String("only", "^fresh", "regular expression for the lines of bugs.txt")
	tries = flag.Int("tries", 3, "number of searches for each bug")
	limit = flag.Duration("limit", time.Minute, "CPU time of one search")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	selected, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if *tries < 1 || *limit < time.Second {
		return errors.New("expected -tries of at least 1, and a -limit of at least 1s")
	}
	fmt.Println("| protocol | bug | CPU-s | found | property |\n|---|---|---|---|---|")
	for line := range strings.Lines(bugs) {
		if strings.HasPrefix(line, "#") || !selected.MatchString(line) {
			continue
		}
		patch := strings.Fields(line)[1]
		if err := measure(ctx, patch); err != nil {
			return fmt.Errorf("%s: %w", patch, err)
		}
	}
	return nil
}

// measure prints the row of one bug.
func measure(ctx context.Context, patch string) (err error) {
	dir, err := os.MkdirTemp("", "tenet-bench-fuzz-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	p, err := build(ctx, dir, patch)
	if err != nil {
		return err
	}
	all, err := p.searches(ctx, "-test.run=^$", "-test.fuzz=.", "-test.parallel=1", "-test.fuzzcachedir=corpus")
	if err != nil {
		return err
	}
	fmt.Printf("| %s | %s | %v | %s |\n", p.protocol, p.bug, all, all.property())
	return nil
}
