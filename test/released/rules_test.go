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

// change is a module after a change, its list of additions, and a part of each problem that it has.
type change struct {
	after source
	list  string
	want  []string
}

func expect(t *testing.T, changes map[string]change, released source) {
	t.Helper()
	before := surface{"v1", export(released.program().importable(t))}
	for name, c := range changes {
		t.Run(name, func(t *testing.T) {
			got := problems(t, before, c.after.program(), c.list)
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

// reason ends a line of additions to a package that is not meant for outside use.
const reason = " Not internal because T is released.\n"

func want(parts ...string) []string { return parts }

func TestABreakIsNoticed(t *testing.T) {
	const (
		typeT = "type T struct{ A int }\n"
		funcF = "func F(T)\n"
		typeI = "type I interface{ M() }\n"
	)
	expect(t, map[string]change{
		"nothing changes":    {after: source{"p": typeT + funcF + typeI}},
		"a function is gone": {after: source{"p": typeT + typeI}, want: want("since v1: p.F: removed")},
		"a field changes": {
			after: source{"p": "type T struct{ A string }\n" + funcF + typeI}, want: want("p.T.A: changed"),
		},
		"a field moves into an embedded struct": {
			after: source{"p": "type T struct{ u }\ntype u struct{ A int }\n" + funcF + typeI},
			want:  want("p.T.A: removed"),
		},
		"an interface gains a method": {
			after: source{"p": typeT + funcF + "type I interface{ M(); N() }"}, want: want("since v1: p.I.N: added"),
		},
		"a renamed type leaves an alias": {
			after: source{"p": "type T = U\ntype U struct{ A int }\nfunc F(U)\n" + typeI},
			list:  "p.U: It is a better name." + reason,
		},
	}, source{"p": typeT + funcF + typeI})
}

func TestATypeWithAPublicAliasStaysProtected(t *testing.T) {
	moved := func(definition string) source {
		return source{"p": "type T = q.U\nfunc F(q.U)", "p/internal/q": definition}
	}
	const whole = "type U struct{ A int }\nfunc (U) M()"
	changes := map[string]change{
		"it has only moved": {after: moved(whole)},
		"a field changes":   {after: moved("type U struct{ A string }\nfunc (U) M()"), want: want("p.T.A: changed")},
		"a method is gone":  {after: moved("type U struct{ A int }"), want: want("p.T.M: removed")},
		"a method is new":   {after: moved(whole + "\nfunc (*U) N()"), want: want("p.T.N is new")},
		"it is no longer comparable": {
			after: moved("type U struct{ A int; b []byte }\nfunc (U) M()"), want: want("comparable"),
		},
	}
	expect(t, changes, source{"p": "type T struct{ A int }\nfunc (T) M()\nfunc F(T)"})
	expect(t, changes, source{"p": "type T = r.V\nfunc F(T)", "internal/r": "type V struct{ A int }\nfunc (V) M()"})
	expect(t, map[string]change{
		"the alias is a pointer": {
			after: source{"p": "type T = *q.U", "internal/q": "type U struct{ A int }"}, want: want("M: removed"),
		},
	}, source{"p": "type T = *q.U", "internal/q": whole})
}

func TestAnInternalTypeMayChange(t *testing.T) {
	with := func(definition string) source {
		return source{"p": "type T struct{ B *r.V }", "s": "func F(*r.V)", "internal/wing/r": definition}
	}
	expect(t, map[string]change{
		"it moves and is renamed": {after: with("type V struct{ A int }\nfunc (*V) M()")},
		"its methods change":      {after: with("type V struct{ A int }\nfunc (*V) N(int)")},
		"it gains fields":         {after: with("type V struct{ A int; C []byte }")},
		"it loses a field":        {after: with("type V struct{}"), want: want(".A: removed")},
		"the field that has it is gone": {
			after: source{"p": "type T struct{}", "s": "func F(*q.U)", "internal/q": "type U struct{ A int }"},
			want:  want("p.T.B: removed"),
		},
		"a value no longer fits the function": {
			after: source{
				"p": "type T struct{ B *r.V }", "s": "func F(*r.W)",
				"internal/r": "type V struct{ A int }\ntype W struct{ A int }",
			},
			want: want("s.F: changed"),
		},
		"a pointer becomes a value": {
			after: source{"p": "type T struct{ B *q.U }", "s": "func F(q.U)", "internal/q": "type U struct{ A int }"},
			want:  want("s.F: changed"),
		},
	}, source{
		"p": "type T struct{ B *q.U }", "s": "func F(*q.U)", "internal/q": "type U struct{ A int }\nfunc (*U) M()",
	})
}

func TestWhatAnEmbeddedInternalTypePromotesStaysProtected(t *testing.T) {
	with := func(fields, method, required string) source {
		return source{
			"p":          "type T struct{ q.U }\ntype I interface{ q.J }",
			"internal/q": "type U struct{" + fields + "}\nfunc (*U) " + method + "\ntype J interface{" + required + "}",
		}
	}
	expect(t, map[string]change{
		"nothing changes":     {after: with("A int", "M()", "K()")},
		"a method changes":    {after: with("A int", "M(int)", "K()"), want: want("(*p.T).M: changed")},
		"a field is new":      {after: with("A, B int", "M()", "K()"), want: want("p.T.B is new")},
		"a field is gone":     {after: with("", "M()", "K()"), want: want("p.T.A: removed", "q.U.A: removed")},
		"the interface grows": {after: with("A int", "M()", "K(); L()"), want: want("since v1: p.I.L: added")},
	}, with("A int", "M()", "K()"))
}

func TestAdditionsMustBeListed(t *testing.T) {
	const generic = "type G[E any] struct{ V E }\nfunc (G[X]) Get() X\n"
	released := source{"p": "type T struct{ A int }", "q/r": generic}
	grown := source{
		"p":   "type T struct{ A, B int }\nfunc (*T) M()\ntype N struct{ C int }\nconst K = 1",
		"q/r": generic + "func (*G[E]) Set(E)",
	}
	const list = "# A comment.\n\np.T.B p.T.M: Programs use them." + reason + "p.N q/r.G.Set: These too." + reason
	expect(t, map[string]change{
		"nothing is added": {after: released},
		"none is listed": {
			after: grown, want: want("p.T.B is new", "p.T.M is new", "p.N is new", "p.K is new", "q/r.G.Set is new"),
		},
		"all are listed": {after: grown, list: list + "p.K: So is this." + reason},
		"one has no use": {after: grown, list: list + "p.K", want: want("how outside programs use p.K", "p.K is in")},
		"one is not new": {after: released, list: "p.T.A: Programs use it." + reason, want: want("p.T.A, which is not")},
		"a package is new": {
			after: source{"p": released["p"], "q/r": generic, "q": "func F()\nfunc G()", "internal/s": "func F()"},
			list:  "q.F q.G: Listing them does not help." + reason, want: want("q is new and importable"),
		},
	}, released)
}

func TestOnlyPackagesForOutsideUseGrowWithoutAReason(t *testing.T) {
	const before, after = "type T struct{}", "type T struct{ A int }"
	grown := source{"client": after, "store": after}
	const line = "client.T.A store.T.A: Programs read them."
	refused := want("store.T.A is in a package that is not meant for outside use")
	expect(t, map[string]change{
		"there is no reason":  {after: grown, list: line, want: refused},
		"the reason is empty": {after: grown, list: line + " Not internal because.", want: refused},
		"there is a reason":   {after: grown, list: line + reason},
	}, source{"client": before, "store": before})
}
