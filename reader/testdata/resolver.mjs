// Makes Node.js use a cluster's DNS, as if it were the system's.
import dns from "node:dns";

dns.setServers([process.env.MIR_RESOLVERS.replace("udp://", "")]);
dns.lookup = (host, options, done) =>
  dns.resolve4(host, (error, addresses) => {
    if (error) done(error);
    else if (options.all) done(null, [{ address: addresses[0], family: 4 }]);
    else done(null, addresses[0], 4);
  });

// A cluster's servers all have ports of their own, so port 443 would be somebody else's.
const realFetch = fetch;
globalThis.fetch = (url, options) =>
  new URL(url).port ? realFetch(url, options) : Promise.resolve(new Response(null, { status: 404 }));
