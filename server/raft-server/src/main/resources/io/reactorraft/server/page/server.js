// Speaks to the member that this page came from. The token is kept here alone, and ends with the tab.

let token = null;
let asked = null;
let askForToken = () => new Promise(() => {});

// Called with whether a token was refused; resolves to the next one to try.
export function onTokenNeeded(ask) {
  askForToken = ask;
}

export class Refusal extends Error {
  constructor(status, problem) {
    super(problem.detail ?? `The server answered ${status}.`);
    this.status = status;
    this.type = String(problem.type ?? '').replace('urn:reactor-raft:problem:', '');
    this.field = problem.field;
    this.isUnknown = problem.applied === 'unknown';
  }
}

export function pause(millis) {
  return new Promise(resolve => setTimeout(resolve, millis));
}

async function nextToken(refused) {
  asked ??= askForToken(refused);
  token = await asked;
  asked = null;
}

// An answer other than 401; where the server wants a token, once it has one. A timeout counts for each attempt. Together with a
// timeout, a signal only prevents further attempts.
export async function send(path, { timeout, ...options } = {}) {
  for (;;) {
    options.signal?.throwIfAborted();
    const used = token;
    const headers = new Headers(options.headers);
    if (used !== null) {
      headers.set('Authorization', `Bearer ${used}`);
    }
    const signal = timeout ? AbortSignal.timeout(timeout) : options.signal;
    const response = await fetch(path, { cache: 'no-store', ...options, headers, signal });
    if (response.status !== 401) {
      return response;
    }
    if (used === token) {
      await nextToken(used !== null);
    }
  }
}

export async function ask(path, options) {
  const response = await send(path, options);
  if (response.ok) {
    return response;
  }
  throw new Refusal(response.status, await response.json().catch(() => ({})));
}

function parsed(lines) {
  const event = { type: 'message', data: '' };
  for (const line of lines.split('\n')) {
    const colon = line.indexOf(':');
    const value = line.slice(colon + 1).replace(/^ /, '');
    if (colon > 0 && line.slice(0, colon) === 'event') {
      event.type = value;
    } else if (colon > 0 && line.slice(0, colon) === 'data') {
      event.data += value;
    }
  }
  return event;
}

// The events of a stream that carry data, until it ends. EventSource cannot send a token, so this reads the stream itself.
export async function* events(path, signal) {
  const response = await ask(path, { headers: { Accept: 'text/event-stream' }, signal });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  try {
    let rest = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) {
        return;
      }
      const blocks = (rest + value).split('\n\n');
      rest = blocks.pop();
      yield* blocks.map(parsed).filter(event => event.data !== '');
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}
