/** Tells whether a URL can only mean this machine. Any other name depends on DNS. @param {string} url */
export const isLoopback = (url) => /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);
