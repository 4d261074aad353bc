// A token server for the client "tracker", whose tokens last four seconds:
//
//   node login.js PORT SECRET
//
// /token and /token/revocation are those of oidc-provider. /check answers nginx whether a bearer token is valid.
// Each new token is printed.

import http from 'node:http';
import Provider from 'oidc-provider';

const [port, secret] = process.argv.slice(2);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: 'tracker', client_secret: secret, grant_types: ['client_credentials'], redirect_uris: [], response_types: [] }],
  features: { clientCredentials: { enabled: true }, revocation: { enabled: true } },
  scopes: ['orders.write'],
  ttl: { ClientCredentials: 4 },
});
provider.on('client_credentials.saved', (token) => console.log(`token ${token.jti}`));
const serve = provider.callback();

http.createServer(async (request, response) => {
  if (request.url !== '/check') return serve(request, response);
  const token = await provider.ClientCredentials.find((request.headers.authorization ?? '').replace(/^Bearer /, ''));
  return response.writeHead(token?.scope === 'orders.write' ? 204 : 401).end();
}).listen(port, '127.0.0.1');
