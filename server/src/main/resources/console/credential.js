// The operator's API key. It is kept for this tab only.

const KEY = 'skein-credential';

export function hasCredential() {
  return Boolean(sessionStorage.getItem(KEY));
}

export function keepCredential(key) {
  sessionStorage.setItem(KEY, key);
}

// The headers that authenticate a request.
export function authorization() {
  return hasCredential() ? { authorization: `apikey ${sessionStorage.getItem(KEY)}` } : {};
}
