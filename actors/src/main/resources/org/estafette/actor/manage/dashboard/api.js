// The server's endpoints, relative to the page.

/** An error response, which the server describes in a problem document. */
export class Problem extends Error {
  constructor(status, title, detail) {
    super(detail || title || 'HTTP status ' + status);
    this.status = status;
    this.title = title;
  }
}

// The token is no cookie, since a browser would send that to every port of the host, also to another user's.
const token = new URLSearchParams(location.search).get('token');

/** Like fetch, with the token of the page's address. */
export function request(path, options) {
  const login = token ? { Authorization: 'Bearer ' + token } : {};
  return fetch(path, { cache: 'no-store', signal: AbortSignal.timeout(15000), ...options, headers: { ...options.headers, ...login } });
}

async function ask(path, options = {}) {
  const response = await request(path, options);
  if (response.ok) return response;
  let problem = {};
  try {
    problem = await response.json();
  } catch {
    // Perhaps a proxy's error page: use the status alone.
  }
  throw new Problem(response.status, problem.title || response.statusText, problem.detail);
}

const json = async (path) => (await ask(path, { headers: { Accept: 'application/json' } })).json();

export const run = () => json('run');
export const workers = () => json('workers');
export const topology = () => json('topology');
export const history = (points) => json('history?points=' + points);
export const settings = () => json('settings');
export const previous = () => json('previous?points=400');
export const config = async () => (await ask('config')).text();

/** A node that is not ready answers with status 503 and the same body. */
export async function health() {
  const response = await request('health', { headers: { Accept: 'application/json' } });
  const body = await response.json();
  if (!Array.isArray(body.checks)) throw new Problem(response.status, body.title, body.detail);
  return body;
}

/** Pause, resume, checkpoint or stop; returns what was done, and the state after it. */
export async function command(name) {
  const response = await ask('run/' + name, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', Accept: 'application/json' },
    body: '{}',
    signal: AbortSignal.timeout(120000), // A checkpoint of a large model can take a while.
  });
  return response.json();
}
