package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

// tlcOptions are the options of TLC and Java that have no flag of the same name.
var tlcOptions = map[string]struct {
	values int
	// An option without a remedy cannot change the verdict, and gets a warning.
	remedy string
}{
	"aril": {1, ""}, "fp": {1, ""}, "fpbits": {1, ""}, "fpmem": {1, ""}, "lncheck": {1, ""}, "maxSetSize": {1, ""},
	"teSpecOutDir": {1, ""}, "cleanup": {}, "debug": {}, "difftrace": {}, "gzip": {}, "modelcheck": {}, "noTE": {},
	"noGenerateSpecTE": {}, "noTEBin": {}, "nowarning": {}, "terse": {}, "view": {},

	"continue": {0, "the check stops at the first violation"}, "dfid": {1, "the search is breadth-first"},
	"generate": {0, "use -simulate"}, "tool": {0, "use --json"},
	"dumpTrace": {2, "use --json, which includes the trace"}, "generateSpecTE": {0, "use --json, which includes the trace"},
	"userFile": {1, "redirect standard error"}, "debugger": {0, "run TLC itself"},
	"inv": {1, "add an INVARIANT to the configuration"}, "postCondition": {1, "add a POSTCONDITION to the configuration"},
}

var (
	singleDash = regexp.MustCompile(`^-[a-zA-Z]\w`)
	shorthands = regexp.MustCompile(`^-[qh]+$`)
)

// fromTLC rewrites the single-dash options in a command line of tenet spec check
// as flags. It prints a warning for each option that has no effect.
func fromTLC(root *cobra.Command, args []string) (rewritten []string, err error) {
	command, _, _ := root.Find(args)
	if command == nil || command.CommandPath() != "tenet spec check" {
		return args, nil
	}
	next := func() (arg string) {
		if len(args) > 0 {
			arg, args = args[0], args[1:]
		}
		return arg
	}
	add := func(flags ...string) { rewritten = append(rewritten, flags...) }
	for len(args) > 0 {
		arg := next()
		name := strings.TrimPrefix(arg, "-")
		option, known := tlcOptions[name]
		switch library, isLibrary := strings.CutPrefix(arg, "-DTLA-Library="); {
		case arg == "--":
			return append(append(rewritten, arg), args...), nil
		case arg == "-workers", arg == "--workers":
			workers := next()
			if workers == "auto" {
				workers = strconv.Itoa(runtime.GOMAXPROCS(0))
			}
			add("--workers", workers)
		case !singleDash.MatchString(arg), shorthands.MatchString(arg):
			add(arg)
		case isLibrary:
			add("--library", strings.Join(filepath.SplitList(library), ","))
		case name == "deadlock":
			add("--no-deadlock")
		case name == "checkpoint", name == "recover", name == "metadir":
			value := next()
			if value == "" || singleDash.MatchString(value) {
				return nil, fmt.Errorf("the option %s needs a value", arg)
			}
			add("--"+name, value)
		case name == "coverage":
			if len(args) > 0 && strings.Trim(args[0], "0123456789") == "" {
				root.PrintErrf("warning: -coverage %s: coverage is printed once, at the end\n", next())
			}
			add("--coverage")
		case name == "seed" && len(args) > 0 && strings.HasPrefix(args[0], "-"):
			seed, err := strconv.ParseInt(next(), 10, 64)
			if err != nil {
				return nil, fmt.Errorf("-seed: %w", err)
			}
			add("--seed", strconv.FormatUint(uint64(seed), 10))
		case name == "simulate":
			walks := strconv.FormatInt(math.MaxInt64, 10)
			if len(args) > 0 && !strings.HasPrefix(args[0], "-") && (strings.Contains(args[0], "=") || strings.Trim(args[0], "0123456789") == "") {
				if walks = strings.TrimPrefix(next(), "num="); strings.Contains(walks, "=") || strings.Trim(walks, "0") == "" {
					return nil, fmt.Errorf("-simulate %s: expected only num=N, with N above 0", walks)
				}
			}
			add("--simulate", walks)
		case name == "dump":
			if format := next(); format != "dot" && format != "dot,actionlabels" {
				return nil, fmt.Errorf("-dump %s: expected -dump dot,actionlabels FILE", format)
			}
			file := next()
			if file == "" || strings.HasPrefix(file, "-") {
				return nil, errors.New("-dump needs a file: expected -dump dot,actionlabels FILE")
			}
			add("--dump", strings.TrimSuffix(file, ".dot")+".dot")
		case known && option.remedy != "":
			return nil, fmt.Errorf("TLC's option %s is not supported: %s", arg, option.remedy)
		case known, strings.HasPrefix(arg, "-X"):
			for range option.values {
				value := next()
				if _, notNumber := strconv.Atoi(value); value == "" || value[0] == '-' && notNumber != nil {
					return nil, fmt.Errorf("the option %s needs a value", arg)
				}
				arg += " " + value
			}
			root.PrintErrf("warning: the option %s has no effect here\n", arg)
		case name == "help", command.Flag(strings.Split(name, "=")[0]) != nil:
			add("-" + arg)
		default:
			return nil, fmt.Errorf("unknown option %s: see tenet spec check --help", arg)
		}
	}
	return rewritten, nil
}

// model returns the configuration file for the argument. If the argument is a
// module, as in TLC, it also sets the flags that match TLC's behavior.
func (f *specCheckFlags) model(arg string) (config string, err error) {
	module := strings.TrimSuffix(arg, ".tla") + ".tla"
	switch {
	case filepath.Ext(arg) == ".cfg" && f.config != "":
		return "", fmt.Errorf("found two configurations, %s and --config %s: expected one", arg, f.config)
	case filepath.Ext(arg) == ".cfg":
		return arg, nil
	case !isFile(module):
		return "", fmt.Errorf("%s: expected an existing module (.tla) or a configuration (.cfg)", arg)
	case f.module != "":
		return "", fmt.Errorf("found two modules, %s and --module %s: expected one", arg, f.module)
	}
	if f.module = module; filepath.Dir(module) == "." {
		f.module = "./" + filepath.Base(module) // not relative to the configuration
	} else {
		f.directories = append(f.directories, ".")
	}
	f.temporal = f.temporal || !f.leaveOut && f.simulate == 0
	if config = cmp.Or(f.config, strings.TrimSuffix(module, ".tla")); filepath.Ext(config) != ".tla" {
		config = strings.TrimSuffix(config, ".cfg") + ".cfg"
	}
	switch beside := filepath.Join(filepath.Dir(module), config); {
	case isFile(config):
	case f.config == "":
		return module, nil // it may have a CONFIG section
	case isFile(beside):
		return beside, nil
	}
	return config, nil
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}
