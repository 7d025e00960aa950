package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
)

// This file keeps the default folder of keys and identities from being published by accident.

// DefaultFolder holds keys and identities unless the user names another place. It is relative to the
// working folder.
const DefaultFolder = ".mir"

// CheckDefaultFolder returns an error if [DefaultFolder] would have to be created in what looks like a
// website's root, because the tools that publish a website ignore .gitignore. A folder that exists
// passes. Call it before the command changes anything, unless the user has named the place.
func CheckDefaultFolder() error {
	if Exists(DefaultFolder) {
		return nil
	}
	for _, sign := range []string{"index.html", "index.htm", "index.php", ".well-known"} {
		if Exists(sign) {
			return WithHint(
				fmt.Sprintf("this folder has %s, so it looks like a website, which would publish the keys and "+
					"other private files in %s", sign, DefaultFolder),
				"Run the command in a folder outside the website, such as your home folder. If this folder is "+
					"never published, run this first: mkdir "+DefaultFolder)
		}
	}
	return nil
}

// CheckFolder applies [CheckDefaultFolder] to the identity's folder, unless the user has named the identity.
func (f *IdentityFile) CheckFolder() error {
	if f.named {
		return nil
	}
	return CheckDefaultFolder()
}

// KeepOutOfGit gives [DefaultFolder] a .gitignore, unless it has one. It leaves any other folder alone.
func KeepOutOfGit(folder string) error {
	if folder != DefaultFolder {
		return nil
	}
	err := atomicfile.CreateSecret(filepath.Join(folder, ".gitignore"), []byte("*\n"))
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
