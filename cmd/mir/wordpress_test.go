//go:build !windows

package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
)

var withWordPress = flag.Bool("wordpress", false, "run TestWordPress, which needs Debian's WordPress and MariaDB")

// wordPressSettings loads Debian's WordPress with a database and uploads of its own. It sends no request and
// no mail.
const wordPressSettings = `<?php
define('ABSPATH', '/usr/share/wordpress/');
define('WP_CONTENT_DIR', __DIR__ . '/wp-content');
define('DB_HOST', 'localhost:' . __DIR__ . '/db.sock');
define('DB_NAME', 'news');
define('DB_USER', 'root');
define('DB_PASSWORD', '');
define('WP_HOME', 'https://wordpress.test');
define('WP_SITEURL', WP_HOME);
define('DISABLE_WP_CRON', true);
$wp_filter['pre_http_request'][10][] = ['accepted_args' => 0, 'function' => fn () => new WP_Error('offline')];
$wp_filter['pre_wp_mail'][10][] = ['accepted_args' => 0, 'function' => fn () => false];
$_SERVER['HTTPS'] = 'on';
$_SERVER['HTTP_HOST'] = $_SERVER['SERVER_NAME'] = 'wordpress.test';
$table_prefix = 'wp_';
require ABSPATH . 'wp-settings.php';
`

// wordPressInstall installs the site, and publishes an article with an uploaded picture, as the editor does.
const wordPressInstall = `<?php
(new mysqli('localhost', 'root', '', '', 0, __DIR__ . '/db.sock'))->query('CREATE DATABASE news');
define('WP_INSTALLING', true);
require __DIR__ . '/settings.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('News', 'desk', 'desk@wordpress.test', true);
$wp_rewrite->set_permalink_structure('/%postname%/');
delete_option('rewrite_rules');
$picture = media_handle_sideload(['name' => 'harbour.jpg', 'tmp_name' => __DIR__ . '/harbour.jpg']);
$address = wp_get_attachment_image_url($picture, 'large');
wp_insert_post(['post_title' => 'Harbour', 'post_status' => 'publish', 'post_author' => 1, 'post_content' =>
	"<!-- wp:image --><figure class='wp-block-image'><img src=\"$address\" class=\"wp-image-$picture\"/></figure><!-- /wp:image -->"]);
`

const wordPressRouter = `<?php
$_SERVER['SCRIPT_NAME'] = $_SERVER['PHP_SELF'] = '/index.php';
unset($_SERVER['PATH_INFO']);
define('WP_USE_THEMES', true);
require __DIR__ . '/settings.php';
wp();
require ABSPATH . WPINC . '/template-loader.php';
`

// TestWordPress signs a real WordPress site by its sitemap and by its feeds.
func TestWordPress(t *testing.T) {
	if !*withWordPress {
		t.Skip("only `make soak` runs this test, with -wordpress")
	}
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	c.Must(c.Announce())
	n := newNewsroom(t, c, "wordpress.test")
	n.write("settings.php", wordPressSettings, "install.php", wordPressInstall, "router.php", wordPressRouter, "harbour.jpg", photo(60, 1200, ""))
	php := proctest.FreeAddress(t).String()
	start := func(script, network, address string) {
		server := n.command(script)
		c.Must(server.Start())
		t.Cleanup(func() {
			server.Process.Kill()
			server.Wait()
		})
		c.Await(script, func(ctx context.Context) error {
			connection, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return err
			}
			return connection.Close()
		})
	}
	n.run(0, "mkdir db wp-content; ln -s /usr/share/wordpress/wp-content/themes wp-content/")
	start(`exec /usr/sbin/mariadbd --no-defaults --datadir="$PWD/db" --socket="$PWD/db.sock" --skip-networking --skip-grant-tables --user="$(id -un)"`,
		"unix", filepath.Join(n.dir, "db.sock"))
	n.run(0, "php install.php")
	start("exec php -S "+php+" router.php", "tcp", php)
	site := http.NewServeMux()
	site.Handle("/wp-content/", http.FileServer(http.Dir(n.dir)))
	site.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: php}))
	n.serve(site)

	uploads, err := filepath.Glob(filepath.Join(n.dir, "wp-content", "uploads", "*", "*", "*.jpg"))
	c.Must(err)
	links := map[string]string{}
	for _, path := range uploads {
		content, err := os.ReadFile(path)
		c.Must(err)
		if links[string(content)] = "/harbour/"; strings.HasSuffix(path, "-150x150.jpg") { // no page shows it
			links[string(content)] = ""
		}
	}
	if len(uploads) < 4 {
		t.Fatalf("WordPress has made the files %v, want several sizes", uploads)
	}
	const sign = "mir assert --type ISSUED_BY --delay 0s https://wordpress.test"
	t.Log(n.run(0, sign+"/sitemap.xml --dry-run"))
	n.run(0, sign+"/wp-sitemap.xml", fmt.Sprintf("(signed: %d", len(uploads)-1))
	n.wantLinks(links)
	for _, list := range []string{"/sitemap.xml", "/feed/", "/feed/atom/", "/feed/rdf/"} {
		n.run(0, sign+list, fmt.Sprintf("(already signed: %d", len(uploads)-1))
	}
}
