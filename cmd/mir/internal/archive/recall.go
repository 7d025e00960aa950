package archive

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// This file joins the options of a command with the saved rules, and saves the result.

// recall finds the rules that bind a run over these arguments. Their own sources get the run's options,
// but nothing is saved yet.
func (r *run) recall(args []string) (err error) {
	b := &rulebook{kind: r.Type, sources: map[string]*savedSource{}, own: map[string]*savedSource{}}
	r.rules = b
	if b.saved, err = loadSources(r.Folder); err != nil {
		return err
	}
	if err := r.addCopies(b.saved); err != nil {
		return err
	}
	if b.unmatched, err = r.unmatchedExclusions(args); err != nil {
		return err
	}
	folders := r.foldersOfExcluded(args)
	isNew := r.gather(slices.Concat(args, slices.Collect(maps.Keys(folders))))
	for _, source := range b.sources {
		source.rules = rulesOf(source, source.Usual)
	}
	for _, list := range b.lists { // --include and --credit choose only among the articles of their own list
		list.rules = slices.DeleteFunc(list.rules, func(one *rule) bool { return len(one.Include)+len(one.Credit) > 0 })
	}
	for arg, own := range b.own {
		if given, isImplied := folders[arg]; isImplied {
			own.follow(given, false)
			continue
		}
		given := r.filterFor(arg)
		if isNew[arg] && len(b.overlapping(arg)) == 1 { // there is no nightly run that it could stop
			own.Part = given
		}
		if own.rules = own.beyond(given); len(own.rules) > 0 {
			b.forgotten = append(b.forgotten, strings.Join(own.options(), " ")+" for "+own.name())
		}
		own.follow(given, r.Yes)
		own.rules = own.beyond(given)
		if err := r.survey(arg, own); err != nil {
			return err
		}
	}
	for _, source := range b.sources {
		source.rules = append(source.rules, doubtsOf(source)...)
		for _, one := range source.rules {
			err = cmp.Or(err, one.compile())
			b.hasRules = true
		}
	}
	return err
}

// foldersOfExcluded returns the exclusions that the folders of named files have to keep. After a wildcard such
// as photos/*, the folder itself is no argument.
func (r *run) foldersOfExcluded(args []string) map[string]filter {
	folders := map[string]filter{}
	for _, arg := range args {
		if !isFile(arg) || !r.excludesArgument(arg) {
			continue
		}
		folder, name := filepath.Dir(arg), filepath.Base(arg)
		kept := Selection{Exclude: fromTopOf(folder, r.Exclude)}
		switch {
		case r.excludesArgument(filepath.Join(folder, "any other file")):
			kept.Exclude = []string{"*"}
		case kept.compile() == nil && !kept.excludes(name): // the pattern cannot be written from that folder
			kept.Exclude = []string{literalPattern(name)}
		}
		folders[folder] = filter{Exclude: union(folders[folder].Exclude, kept.Exclude)}
	}
	return folders
}

// gather finds the source that counts for each folder and list, and gives each argument its own. One
// without a source for the run's type takes over the latest for another type, or for another list of its
// website. gather returns the arguments that have nothing to take over.
func (r *run) gather(args []string) (isNew map[string]bool) {
	b := r.rules
	latest := map[string]*savedSource{} // by host
	for _, one := range b.saved.all {
		place := b.saved.placeOf(one.Source)
		known := b.sources[place]
		if one.Issuer == r.Issuer && place != "" && (known == nil || known.Type != r.Type || one.Type == r.Type) {
			b.sources[place] = one
			latest[siteOf(one.Source)] = one
		}
	}
	isNew = map[string]bool{}
	isNamed := map[string]bool{} // by host
	for _, arg := range slices.DeleteFunc(slices.Clone(args), isFile) {
		source := sourceOf(r.Folder, arg)
		place := b.saved.placeOf(source)
		earlier := b.sources[place]
		if IsAddress(arg) {
			earlier = cmp.Or(earlier, latest[siteOf(arg)])
			isNamed[siteOf(arg)] = true
		}
		isNew[arg] = earlier == nil
		if b.sources[place] == nil || earlier.Type != r.Type {
			earlier = cmp.Or(earlier, new(savedSource))
			b.sources[place] = &savedSource{
				Issuer: r.Issuer, Type: r.Type, Source: source, Layout: earlier.Layout,
				savedRules: savedRules{Usual: earlier.Usual},
			}
		}
		b.own[arg] = b.sources[place]
	}
	for _, place := range slices.Sorted(maps.Keys(b.sources)) {
		if isNamed[siteOf(place)] {
			b.lists = append(b.lists, b.sources[place])
		}
	}
	return isNew
}

// saveRules saves the run's own sources, here and at the home.
func (r *run) saveRules() error {
	isOwn := map[*savedSource]bool{}
	for _, source := range r.rules.own {
		source.isCopy = false
		isOwn[source] = true
	}
	if len(isOwn) == 0 {
		return nil
	}
	own := slices.SortedFunc(maps.Keys(isOwn), func(a, b *savedSource) int { return cmp.Compare(a.Source, b.Source) })
	saved := r.rules.saved
	saved.all = append(slices.DeleteFunc(saved.all, func(s *savedSource) bool { return isOwn[s] }), own...)
	return cmp.Or(saved.save(), r.replaceCopies(own))
}
