// Command fuzz measures the CPU time in which the fuzz targets find injected bugs,
// with Go's fuzzer and with random input. It prints a Markdown table.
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
	only  = flag.String("only", "^held-out", "regular expression for the lines of bugs.txt")
	tries = flag.Int("tries", 3, "number of searches for each bug and kind of input")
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
	fmt.Println("| protocol | bug | guided | found | random | found | property |\n|---|---|---|---|---|---|---|")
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
	guided, err := p.searches(ctx, "-test.run=^$", "-test.fuzz=FuzzSteps", "-test.parallel=1", "-test.fuzzcachedir=corpus")
	if err != nil {
		return err
	}
	random, err := p.searches(ctx, "-test.run=TestRandomInput")
	if err != nil {
		return err
	}
	fmt.Printf("| %s | %s | %v | %v | %s |\n", p.protocol, p.bug, guided, random, append(guided, random...).property())
	return nil
}
