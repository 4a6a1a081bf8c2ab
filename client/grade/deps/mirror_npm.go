package deps

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"

	"paxbank/client/grade/deps/downloadproxy"
)

// npmSettings prints npm's registries. No command of npm shows a login, so it calls the code by which npm finds one.
// The registry of a scope gets its login only on the mirror's server: elsewhere, that is a person's own account.
const npmSettings = `
const load = require('module').createRequire(process.argv.pop())
const Npm = load('../lib/npm.js')
const npm = typeof Npm === 'function' ? new Npm() : Npm
const getAuth = load(require('path').join(load.resolve('npm-registry-fetch'), '../auth.js'))
npm.config.load().then(() => {
  for (const {loadError} of npm.config.data.values()) {
    if (loadError && loadError.code !== 'ENOENT') throw loadError
  }
  const flat = npm.config.flat
  for (const {raw} of npm.config.data.values()) {
    if (raw?.registry && npm.config.isDefault('registry') && raw.registry !== flat.registry) throw new Error('ignored')
  }
  const keys = ['registry', ...Object.keys(flat).filter(key => /^@.+:registry$/.test(key))]
  console.log(JSON.stringify(keys.map(key => {
    const url = flat[key].replace(/\/?$/, '/')
    const auth = new URL(url).host === new URL(flat.registry).host ? getAuth(url, flat) : {}
    return {
      url,
      scope: key.replace(/:?registry$/, ''),
      authorization: auth.token ? 'Bearer ' + auth.token : auth.auth ? 'Basic ' + auth.auth : '',
      authorities: [flat.ca].flat().join('\n'),
      identity: [auth.cert || flat.cert, auth.key || flat.key].join('\n').trim(),
      insecure: flat.strictSSL === false,
      proxy: flat.httpsProxy || flat.proxy || '',
      noProxy: flat.noProxy || '',
    }
  })))
})`

type npmRegistry struct {
	URL, Scope, Authorization, Authorities, Identity, Proxy, NoProxy string
	Insecure                                                         bool
}

// npmRegistries returns npm's registry, and then those of scopes.
func npmRegistries(ctx context.Context) (list []downloadproxy.Source, err error) {
	registries, err := askNpm(ctx)
	if errors.Is(err, exec.ErrNotFound) && !exists(inHome(".npmrc")) {
		address := cmp.Or(os.Getenv("npm_config_registry"), os.Getenv("NPM_CONFIG_REGISTRY"), npmURL)
		registries, err = []npmRegistry{{URL: address}}, nil
	}
	if err != nil {
		return nil, unreadable("npm config list", err)
	}
	for _, r := range registries {
		m := mirror{
			url: r.URL, authorization: r.Authorization, authorities: r.Authorities, identity: r.Identity,
			insecure: r.Insecure, proxy: r.Proxy, noProxy: r.NoProxy,
			setting: "npm's registry", loginSetting: "~/.npmrc", certificateSetting: "npm's `cafile`",
		}
		if r.Scope == "" {
			if list, err = m.sources(); err != nil {
				return nil, err
			}
			continue
		}
		m.loginSetting = "the URL of " + r.Scope + ":registry"
		source, err := m.source()
		if err != nil {
			return nil, err
		}
		source.Scope = r.Scope
		list = append(list, source)
	}
	return list, nil
}

func askNpm(ctx context.Context) (registries []npmRegistry, err error) {
	program, err := exec.LookPath("npm")
	if err != nil {
		return nil, err
	}
	if program, err = filepath.EvalSymlinks(program); filepath.Base(program) != "npm-cli.js" { // a version manager's
		program, err = ask(ctx, "npm", "exec", "--offline", "--call", "node -p process.env.npm_execpath")
	}
	if err != nil {
		return nil, err
	}
	text, err := ask(ctx, "node", "-e", npmSettings, program)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(text), &registries)
	return registries, err
}
