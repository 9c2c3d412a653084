// Sends one request to the member that this page came from, and never repeats it. The page opens no stream: a browser has six
// connections to a server for all its windows, so a few windows with streams would starve each other.

const PATIENCE = 5000;

// Longer than the member's own timeout, whose answer says more.
export const PATIENCE_WITH_CHANGES = 30000;

// The status is 0 if no answer came. A proxy answers without a problem document, and cannot know what became of the request.
export class Failure extends Error {
  constructor(status, problem) {
    super(problem.detail ?? `A proxy or the member answered with the status ${status}.`);
    this.status = status;
    this.type = String(problem.type ?? '').replace('urn:reactor-raft:problem:', '');
    this.isSilence = !problem.applied && (status < 400 || status >= 500);
    this.isUnknown = this.isSilence || problem.applied === 'unknown';
  }
}

function parsed(bytes) {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return null;
  }
}

async function exchange(path, { timeout = PATIENCE, signal, ...options }) {
  try {
    // A redirect may lead to a proxy's sign-in page, whose 200 would pass for a saved change.
    const limited = AbortSignal.any([signal, AbortSignal.timeout(timeout)]);
    const response = await fetch(path, { cache: 'no-store', redirect: 'error', ...options, signal: limited });
    return { response, bytes: new Uint8Array(await response.arrayBuffer()) };
  } catch (failure) {
    const isLate = failure.name === 'TimeoutError';
    throw new Failure(0, { detail: isLate ? `The member did not answer within ${timeout / 1000} s.` : 'The member cannot be reached.' });
  } finally {
    signal.throwIfAborted();
  }
}

// Resolves with the whole answer, and only while the signal in the options has not aborted.
export async function request(path, options) {
  const { response, bytes } = await exchange(path, options);
  if (!response.ok) {
    throw new Failure(response.status, parsed(bytes) ?? {});
  }
  const json = () => {
    const body = parsed(bytes);
    if (body === null) {
      throw new Failure(response.status, { detail: 'Something other than the member has answered, perhaps a proxy.' });
    }
    return body;
  };
  return { headers: response.headers, bytes, json };
}

export function whyNotChanged(failure, refusal = 'Not changed') {
  return failure.isUnknown ? `Nobody knows whether this was done. ${failure.message}` : `${refusal}: ${failure.message}`;
}
