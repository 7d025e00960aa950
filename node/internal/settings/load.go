package settings

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"mirnode/internal/base/nearest"
	"mirnode/internal/base/textfile"
	"mirnode/store/kv/postgres"
)

// maxConfigBytes bounds a configuration file.
const maxConfigBytes = 1 << 20

// Sources has the sources of settings. Later ones override earlier ones: defaults, File, Environ,
// Flags.
type Sources struct {
	File    string              // the path of a YAML file; "" for none
	Environ []string            // as returned by os.Environ
	Foreign []string            // MIR_* variables that belong to other commands
	Flags   map[string][]string // by Setting.Key
	// Mirror, unless it is nil, chooses the defaults of `mir mirror`, and has further nodes to mirror, each as
	// a domain or an https:// address.
	Mirror []string
}

// Load reads and checks the settings. The error for an unknown setting suggests a similar one.
// Paths are relative to the working directory.
func Load(s Sources) (Config, error) {
	c := Default()
	s.Environ = withoutLineEnds(s.Environ)
	if s.Mirror != nil {
		c.mirrorDefaults(s.Environ)
	}
	if s.File != "" {
		file, err := expandHome(s.File)
		if err != nil {
			return c, fmt.Errorf("configuration: %w", err)
		}
		s.File = file
		c.sources = &s
		if err := c.loadFile(file); err != nil {
			return c, err
		}
	}
	if err := c.loadEnviron(s.Environ, slices.Concat(s.Foreign, c.secretVariables(s))); err != nil {
		return c, err
	}
	for _, setting := range c.Settings() {
		values, ok := s.Flags[setting.Key]
		if !ok {
			continue
		}
		if setting.list {
			values = splitList(strings.Join(values, ","))
		} else {
			values = values[len(values)-1:]
		}
		if err := setting.set(values); err != nil {
			return c, fmt.Errorf("--%s: %w", setting.Flag(), err)
		}
		c.overrides = append(c.overrides, override{setting.Key, "--" + setting.Flag()})
	}
	if s.Mirror != nil {
		if err := c.addMirrored(s.Mirror); err != nil {
			return c, err
		}
	}
	return c, c.effective().Attribute(c.Validate())
}

// loadEnviron applies the MIR_* variables. An empty variable counts as not set.
func (c *Config) loadEnviron(environ, foreign []string) error {
	settings := c.Settings()
	names := make([]string, len(settings))
	for i, setting := range settings {
		names[i] = setting.Env()
	}
	c.proxy = proxyIn(environ)
	for _, line := range environ {
		name, value, _ := strings.Cut(line, "=")
		if value != "" && slices.Contains(proxyVariables, name) {
			c.proxyVariable = name
		}
		if !strings.HasPrefix(name, "MIR_") || slices.Contains(foreign, name) || value == "" {
			continue
		}
		if describesService(name, value) {
			continue
		}
		i := slices.Index(names, name)
		if i < 0 {
			return fmt.Errorf("unknown variable %s%s", name, didYouMean(name, names))
		}
		values := []string{value}
		if settings[i].list {
			values = splitList(value)
		}
		if err := settings[i].set(values); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		c.overrides = append(c.overrides, override{settings[i].Key, name})
	}
	return nil
}

func splitList(s string) []string {
	var items []string
	for item := range strings.SplitSeq(s, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

func didYouMean(name string, known []string) string {
	if near := nearest.Name(name, known); near != "" {
		return fmt.Sprintf(": did you mean %s?", near)
	}
	return ": `mir node --help` lists the settings"
}

// loadFile applies a YAML file: one document of nested mappings.
func (c *Config) loadFile(path string) error {
	data, err := textfile.Read(path, maxConfigBytes)
	if err != nil {
		return fmt.Errorf("configuration: %w", err)
	}
	if err := c.loadYAML(data); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func (c *Config) loadYAML(data []byte) error {
	err := checkUTF8(data)
	if err != nil {
		return err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	var document, second yaml.Node
	err = decoder.Decode(&document)
	if errors.Is(err, io.EOF) {
		return nil // an empty file sets nothing
	}
	if err != nil {
		return syntaxFault(data, err)
	}
	if err := decoder.Decode(&second); !errors.Is(err, io.EOF) {
		return secondDocument(data, document.Content[0], cmp.Or(err, errors.New("the file has a second document")))
	}
	r := yamlReader{settings: c.Settings(), seen: make(map[string]bool)}
	for _, setting := range r.settings {
		r.keys = append(r.keys, setting.Key)
	}
	return r.mapping("", document.Content[0])
}

// yamlReader applies a document to the settings.
type yamlReader struct {
	settings []Setting
	keys     []string
	seen     map[string]bool // the keys of settings and groups
}

// maxFaults bounds the errors that are reported for one group.
const maxFaults = 20

// mapping reads one group of settings, and returns everything that is wrong with it.
func (r yamlReader) mapping(prefix string, n *yaml.Node) error {
	if isNull(n) {
		return nil // "tls:" with all its lines commented out
	}
	if n.Kind == yaml.ScalarNode && postgres.IsURL(n.Value) {
		return fmt.Errorf("line %d: a database is named by store.url, as in\n  store:\n    url: postgres://…", n.Line)
	}
	if n.Kind == yaml.ScalarNode && gluedSetting.MatchString(n.Value) {
		return fmt.Errorf("line %d: %s", n.Line, notSetting(n.Value))
	}
	if n.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: %s must contain settings, as in\n  key: value",
			n.Line, orFile(strings.TrimSuffix(prefix, ".")))
	}
	var faults []error
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, value := n.Content[i], n.Content[i+1]
		key := prefix + name.Value
		if r.seen[key] {
			faults = append(faults, fmt.Errorf("line %d: %s is set twice", name.Line, key))
			continue
		}
		r.seen[key] = true
		if err := r.entry(key, name.Line, value); err != nil {
			faults = append(faults, err)
		}
		if len(faults) == maxFaults {
			break
		}
	}
	return errors.Join(faults...)
}

func (r yamlReader) entry(key string, line int, value *yaml.Node) error {
	if i := slices.Index(r.keys, key); i >= 0 {
		values, err := scalars(r.settings[i], value)
		if err == nil && values != nil {
			err = r.settings[i].set(values)
		}
		if err != nil {
			return fmt.Errorf("line %d: %s: %w", line, key, err)
		}
		return nil
	}
	if slices.ContainsFunc(r.keys, func(known string) bool { return strings.HasPrefix(known, key+".") }) {
		return r.mapping(key+".", value)
	}
	return fmt.Errorf("line %d: unknown setting %s%s", line, key, didYouMean(key, r.sections()))
}

// sections returns all keys and the names of their groups.
func (r yamlReader) sections() []string {
	names := slices.Clone(r.keys)
	for _, key := range r.keys {
		if group, _, ok := strings.Cut(key, "."); ok && !slices.Contains(names, group) {
			names = append(names, group)
		}
	}
	return names
}

// scalars returns a setting's values, or none for a key without a value: the default stays.
func scalars(s Setting, n *yaml.Node) ([]string, error) {
	switch {
	case isNull(n):
		return nil, nil
	case n.Kind == yaml.ScalarNode && !s.list:
		return []string{n.Value}, nil
	case n.Kind == yaml.ScalarNode:
		return splitList(n.Value), nil
	case n.Kind == yaml.SequenceNode && s.list && !s.mapping:
		return plainItems(n)
	case n.Kind == yaml.MappingNode && s.mapping:
		return s.pairs(n)
	case n.Kind == yaml.AliasNode:
		return nil, fmt.Errorf("anchors and aliases are not supported: write the value out")
	case s.mapping:
		return nil, fmt.Errorf("write a mapping, as in\n  %s:\n    %s", s.Key, s.example)
	case s.list:
		return nil, fmt.Errorf("write a list, as in [a, b]")
	}
	return nil, fmt.Errorf("write one value (%s)", s.Unit)
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

// nullFault returns the error for a null where a value is needed.
func nullFault(n *yaml.Node) error {
	switch n.Value {
	case "":
		return errors.New("there is no value")
	case "~":
		return errors.New(`~ means null in YAML (in quotes it is your home folder)`)
	}
	return fmt.Errorf("%s means null in YAML", n.Value)
}

func plainItems(n *yaml.Node) ([]string, error) {
	items := make([]string, 0, len(n.Content))
	for _, item := range n.Content {
		if item.Kind != yaml.ScalarNode {
			return nil, fmt.Errorf("write a list of plain values, as in [a, b]")
		}
		if isNull(item) {
			return nil, fmt.Errorf("the list has an empty item: %w", nullFault(item))
		}
		items = append(items, item.Value)
	}
	return items, nil
}

// pairs converts a mapping to name=value. A list of values gives several pairs with the same name.
func (s Setting) pairs(n *yaml.Node) ([]string, error) {
	var list []string
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, value := n.Content[i].Value, n.Content[i+1]
		values := []*yaml.Node{value}
		if value.Kind == yaml.SequenceNode {
			values = value.Content
		}
		for _, v := range values {
			if v.Kind != yaml.ScalarNode {
				return nil, fmt.Errorf("%s: write %s", name, s.of)
			}
			if isNull(v) {
				return nil, fmt.Errorf("%s: %w", name, nullFault(v))
			}
			list = append(list, name+"="+v.Value)
		}
	}
	return list, nil
}

func orFile(s string) string {
	if s == "" {
		return "the file"
	}
	return s
}
