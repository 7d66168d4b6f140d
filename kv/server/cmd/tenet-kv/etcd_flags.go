package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// ignoredFlags are etcd's flags that have no meaning here, by the reason that is
// logged. A name that ends in "?" is a boolean.
var ignoredFlags = map[string]string{
	"it tunes bbolt, which this server does not use": `backend-batch-interval backend-batch-limit backend-bbolt-freelist-type memory-mlock?
		bootstrap-defrag-threshold-megabytes compaction-batch-limit compaction-sleep-interval stop-grpc-service-on-defrag? txn-mode-write-with-shared-buffer?`,
	"snapshots and log files are managed by size":  "snapshot-count snapshot-catchup-entries max-snapshots max-wals",
	"the write-ahead log is in the data directory": "wal-dir",
	"peer timing follows from --election-timeout":  "heartbeat-interval initial-election-tick-advance? raft-read-timeout raft-write-timeout",
	"it is always on":                                     "pre-vote? strict-reconfig-check? enable-lease-checkpoint? enable-lease-checkpoint-persist?",
	"writes are always synced":                            "unsafe-no-fsync?",
	"checksums and comparisons of results always run":     "initial-corrupt-check? corrupt-check-time compact-hash-check-enabled? compact-hash-check-time",
	"peer certificates are never compared with addresses": "peer-skip-client-san-verification?",
	"the gateway uses each caller's certificate":          "client-cert-file client-key-file",
	"there is no v2 API":                                  "enable-v2? enable-v2v3 v2-deprecation proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout",
	"all metrics are always exported":                     "metrics",
	"the timeouts of discovery are 10 s":                  "discovery-dial-timeout discovery-keepalive-time discovery-keepalive-timeout discovery-request-timeout",
	"there is no v2 discovery":                            "discovery-fallback discovery-proxy",
	"this server does not have the feature": `feature-gates logger enable-log-rotation? log-rotation-config-json
		warning-apply-duration warning-unary-request-duration downgrade-check-time socket-reuse-address? socket-reuse-port?
		enable-distributed-tracing? distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate distributed-tracing-service-name`,
}

// refusedFlags are etcd's flags that would be unsafe to ignore, by the remedy.
// They are accepted with a value that turns the feature off.
var refusedFlags = map[string]string{
	"use --initial-cluster, --discovery-srv or --discovery-token": "discovery",
	"connect clients to the members":                              "proxy",
}

// registerUnsupported adds hidden flags, and returns the text of each.
func registerUnsupported(f *pflag.FlagSet, table map[string]string) map[string]string {
	texts := map[string]string{}
	for text, names := range table {
		for name := range strings.FieldsSeq(names) {
			name, boolean := strings.CutSuffix(name, "?")
			if boolean {
				f.Bool(name, false, text)
			} else {
				f.String(name, "", text)
			}
			f.Lookup(name).Hidden, texts[name] = true, text
		}
	}
	return texts
}

// list is a comma-separated flag. As in etcd, the last occurrence counts, and
// repeated elements are dropped.
type list []string

func listVar(f *pflag.FlagSet, p *[]string, name string, value []string, usage string) {
	*p = value
	f.Var((*list)(p), name, usage)
}

func (l *list) Set(text string) error {
	*l = nil
	for element := range strings.SplitSeq(text, ",") {
		if element = strings.TrimSpace(element); element != "" && !slices.Contains(*l, element) {
			*l = append(*l, element)
		}
	}
	if len(*l) == 0 && text != "" { // "$A,$B" with unset variables must not lift a restriction
		return errors.New("all elements are empty")
	}
	return nil
}

func (l *list) String() string { return strings.Join(*l, ",") }
func (*list) Type() string     { return "list" }

// withoutExperimental maps the flags of etcd 3.5 to their later names.
func withoutExperimental(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(strings.TrimPrefix(name, "experimental-"))
}

// withTwoDashes rewrites -name, which etcd accepts, to --name.
func withTwoDashes(f *pflag.FlagSet, args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		if name, _, _ := strings.Cut(arg, "="); strings.HasPrefix(name, "-") && f.Lookup(name[1:]) != nil {
			args[i] = "-" + arg
		}
	}
	return args
}

// variables returns the non-empty ETCD_* variables, by the name of their flag.
func variables() map[string]string {
	all := map[string]string{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if name, is := strings.CutPrefix(name, "ETCD_"); is && value != "" {
			all[strings.ReplaceAll(strings.ToLower(name), "_", "-")] = value
		}
	}
	return all
}

// readVariables sets flags from the environment.
func (e *etcdFlags) readVariables() error {
	all := variables()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		variable := "ETCD_" + strings.ReplaceAll(strings.ToUpper(name), "-", "_")
		switch flag := e.set.Lookup(name); {
		case flag == nil || name == "version": // Kubernetes and images set ETCD_* variables of their own
			e.ignore(variable, "it matches no flag")
		case flag.Changed:
			e.ignore(variable, "the flag overrides it")
		default:
			if err := e.set.Set(name, all[name]); err != nil {
				return fmt.Errorf("%s: %w", variable, err)
			}
		}
	}
	return nil
}

// sectionFlags maps the nested keys of a configuration file to their flags,
// where the flag's name is not the key with the section's prefix.
var (
	sectionPrefixes = map[string]string{"client-transport-security": "", "peer-transport-security": "peer-", "socket-options": "socket-", "discovery-config": ""}
	sectionFlags    = map[string]string{
		"allowed-hostname": "client-cert-allowed-hostname", "peer-allowed-cn": "peer-cert-allowed-cn", "peer-allowed-hostname": "peer-cert-allowed-hostname",
	}
)

// readFile sets flags from a configuration file in etcd's YAML format.
func (e *etcdFlags) readFile(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var settings map[string]yaml.Node
	if err := yaml.Unmarshal(text, &settings); err != nil {
		return err
	}
	return e.readSection("", settings)
}

func (e *etcdFlags) readSection(prefix string, settings map[string]yaml.Node) error {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		node, name := settings[key], prefix+key
		if renamed, is := sectionFlags[name]; is {
			name = renamed
		}
		var err error
		values := make([]string, 1)
		switch inner, nested := sectionPrefixes[name]; {
		case nested:
			var section map[string]yaml.Node
			if err = node.Decode(&section); err == nil {
				err = e.readSection(inner, section)
			}
		case node.Kind == yaml.SequenceNode:
			err = node.Decode(&values)
		default:
			err = node.Decode(&values[0])
		}
		if value := strings.Join(values, ","); err == nil && value != "" {
			if flag := e.set.Lookup(name); flag != nil && flag.Value.Type() == "duration" && node.Tag == "!!int" {
				value += "ns"
			}
			err = e.set.Set(name, value)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
	}
	return nil
}
