package released_test

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"testing"
	"testing/fstest"
)

// source maps the folders of a small module to their declarations.
type source map[string]string

func (s source) program() *program {
	files, contents := map[string][]string{}, fstest.MapFS{}
	for folder, declarations := range s {
		text := "package " + path.Base(folder) + "\n"
		for other := range s {
			if strings.Contains(declarations, path.Base(other)+".") {
				text += fmt.Sprintf("import %q\n", module+"/"+other)
			}
		}
		files[module+"/"+folder] = []string{folder + ".go"}
		contents[folder+".go"] = &fstest.MapFile{Data: []byte(text + declarations)}
	}
	return newProgram(files, func(name string) ([]byte, error) { return fs.ReadFile(contents, name) })
}

// change is a module after a change, and a part of the description of each break.
type change struct {
	after source
	want  []string
}

func expect(t *testing.T, changes map[string]change, released source) {
	t.Helper()
	before := export(released.program().promised(t))
	for name, c := range changes {
		t.Run(name, func(t *testing.T) {
			got := breaks(t, before, c.after.program())
			matches := len(got) == len(c.want)
			for _, part := range c.want {
				matches = matches && strings.Contains(strings.Join(got, "\n"), part)
			}
			if !matches {
				t.Errorf("comparing %q found %q, want %q", c.after, got, c.want)
			}
		})
	}
}

func want(parts ...string) []string { return parts }

func TestABreakIsNoticed(t *testing.T) {
	const (
		typeT = "type T struct{ A int }\n"
		funcF = "func F(T)\n"
		typeI = "type I interface{ M() }\n"
	)
	expect(t, map[string]change{
		"nothing changes":    {after: source{"client": typeT + funcF + typeI}},
		"a function is gone": {after: source{"client": typeT + typeI}, want: want("client.F: removed")},
		"a field changes": {
			after: source{"client": "type T struct{ A string }\n" + funcF + typeI}, want: want("client.T.A: changed"),
		},
		"a field moves into an embedded struct": {
			after: source{"client": "type T struct{ u }\ntype u struct{ A int }\n" + funcF + typeI},
			want:  want("client.T.A: removed"),
		},
		"an interface gains a method": {
			after: source{"client": typeT + funcF + "type I interface{ M(); N() }"}, want: want("client.I.N: added"),
		},
		"a renamed type leaves an alias": {
			after: source{"client": "type T = U\ntype U struct{ A int }\nfunc F(U)\n" + typeI},
		},
	}, source{"client": typeT + funcF + typeI})
}

func TestATypeWithAPublicAliasStaysProtected(t *testing.T) {
	moved := func(definition string) source {
		return source{"client": "type T = q.U\nfunc F(q.U)", "client/internal/q": definition}
	}
	const whole = "type U struct{ A int }\nfunc (U) M()"
	changes := map[string]change{
		"it has only moved": {after: moved(whole)},
		"a field changes": {
			after: moved("type U struct{ A string }\nfunc (U) M()"), want: want("client.T.A: changed"),
		},
		"a method is gone": {after: moved("type U struct{ A int }"), want: want("client.T.M: removed")},
		"a method is new":  {after: moved(whole + "\nfunc (*U) N()")},
		"it is no longer comparable": {
			after: moved("type U struct{ A int; b []byte }\nfunc (U) M()"), want: want("comparable"),
		},
	}
	expect(t, changes, source{"client": "type T struct{ A int }\nfunc (T) M()\nfunc F(T)"})
	expect(t, changes, source{
		"client": "type T = r.V\nfunc F(T)", "internal/r": "type V struct{ A int }\nfunc (V) M()",
	})
	expect(t, map[string]change{
		"the alias is a pointer": {
			after: source{"client": "type T = *q.U", "internal/q": "type U struct{ A int }"}, want: want("M: removed"),
		},
	}, source{"client": "type T = *q.U", "internal/q": whole})
}

func TestAnInternalTypeMayChange(t *testing.T) {
	with := func(definition string) source {
		return source{"client": "type T struct{ B *r.V }", "reader": "func F(*r.V)", "store/r": definition}
	}
	expect(t, map[string]change{
		"it moves and is renamed": {after: with("type V struct{ A int }\nfunc (*V) M()")},
		"its methods change":      {after: with("type V struct{ A int }\nfunc (*V) N(int)")},
		"it gains fields":         {after: with("type V struct{ A int; C []byte }")},
		"it loses a field":        {after: with("type V struct{}"), want: want(".A: removed")},
		"the field that has it is gone": {
			after: source{
				"client": "type T struct{}", "reader": "func F(*q.U)", "internal/q": "type U struct{ A int }",
			},
			want: want("client.T.B: removed"),
		},
		"a value no longer fits the function": {
			after: source{
				"client": "type T struct{ B *r.V }", "reader": "func F(*r.W)",
				"internal/r": "type V struct{ A int }\ntype W struct{ A int }",
			},
			want: want("reader.F: changed"),
		},
		"a pointer becomes a value": {
			after: source{
				"client": "type T struct{ B *q.U }", "reader": "func F(q.U)", "internal/q": "type U struct{ A int }",
			},
			want: want("reader.F: changed"),
		},
	}, source{
		"client": "type T struct{ B *q.U }", "reader": "func F(*q.U)",
		"internal/q": "type U struct{ A int }\nfunc (*U) M()",
	})
}

func TestWhatAnEmbeddedInternalTypePromotesStaysProtected(t *testing.T) {
	with := func(fields, method, required string) source {
		return source{
			"client":     "type T struct{ q.U }\ntype I interface{ q.J }",
			"internal/q": "type U struct{" + fields + "}\nfunc (*U) " + method + "\ntype J interface{" + required + "}",
		}
	}
	expect(t, map[string]change{
		"nothing changes":     {after: with("A int", "M()", "K()")},
		"a method changes":    {after: with("A int", "M(int)", "K()"), want: want("(*client.T).M: changed")},
		"a field is new":      {after: with("A, B int", "M()", "K()")},
		"a field is gone":     {after: with("", "M()", "K()"), want: want("client.T.A: removed", "q.U.A: removed")},
		"the interface grows": {after: with("A int", "M()", "K(); L()"), want: want("client.I.L: added")},
	}, with("A int", "M()", "K()"))
}

func TestOnlyPromisedNamesAreProtected(t *testing.T) {
	const (
		generic = "type G[E any] struct{ V E }\nfunc (G[X]) Get() X\n"
		options = "type Options struct{ Dir string; Network *store.N }"
		network = "type N struct{ A int }\nfunc F()"
	)
	expect(t, map[string]change{
		"a promised package grows": {
			after: source{"client": generic + "func (*G[E]) Set(E)\nconst K = 1", "cluster": options, "store": network},
		},
		"another package changes": {
			after: source{"client": generic, "cluster": options, "store": "type N struct{}"},
		},
		"an excluded field is gone": {
			after: source{"client": generic, "cluster": "type Options struct{ Dir string }"},
		},
		"the field beside it is gone": {
			after: source{"client": generic, "cluster": "type Options struct{ Network *store.N }", "store": network},
			want:  want("cluster.Options.Dir: removed"),
		},
		"a promised package moves": {
			after: source{"internal/client": generic, "cluster": options, "store": network},
			want:  want("client.G: removed"),
		},
	}, source{"client": generic, "cluster": options, "store": network})
}
