// The folder and the key that the page shows stand behind the # of its address, so that people can keep a link or send it.

export function addressOf(place) {
  const text = Object.entries(place)
    .filter(([, value]) => value)
    .map(([name, value]) => `${name}=${encodeURIComponent(value.toWellFormed?.() ?? value).replaceAll('%2F', '/')}`)
    .join('&');
  return `#${text || 'prefix='}`;
}

export function place() {
  const given = new URLSearchParams(location.hash.slice(1).replaceAll('+', '%2B'));
  return { prefix: given.get('prefix') ?? '', key: given.get('key') || null };
}

// Neither a step of the history, nor an event.
export function showAddress(now) {
  history.replaceState(null, '', addressOf(now));
}

export function folderOf(name) {
  return name.slice(0, name.lastIndexOf('/') + 1);
}
