// Values are bytes. They are shown as text where they are text, and can be edited where editing loses nothing.

import { whole } from './text.js';

const MOST_TEXT_BYTES = 256 * 1024;
const HEX_BYTES = 512;

function isText(text) {
  return !/[\uFFFD\0-\x08\x0E-\x1F]/.test(text);
}

// A title, and the first bytes in hexadecimal.
export function excerpt(bytes) {
  const title = bytes.length > HEX_BYTES ? `The first ${HEX_BYTES} of the ${whole(bytes.length)} stored bytes` : 'The stored bytes';
  return [title, [...bytes.slice(0, HEX_BYTES)].map(byte => byte.toString(16).padStart(2, '0')).join(' ')];
}

// The text of these bytes with the line ends that it has; null where a text field could not give back the same bytes.
export function editable(bytes) {
  if (bytes.length > MOST_TEXT_BYTES) {
    return null;
  }
  let text;
  try {
    text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
  const lines = text.replaceAll('\r\n', '\n');
  const lineEnd = lines === text ? '\n' : '\r\n';
  return isText(text) && lines.replaceAll('\n', lineEnd) === text && !lines.includes('\r') ? { text: lines, lineEnd } : null;
}

export function encoded(text, lineEnd) {
  return new TextEncoder().encode(text.replaceAll('\n', lineEnd));
}
