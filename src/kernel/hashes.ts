/**
 * What `#hashes` means to a bundler, which matches the condition `module` in this folder's
 * `package.json`. The library also works in a browser, and on a Node whose OpenSSL forbids MD5.
 */
export { md5, sha1 } from '@noble/hashes/legacy.js'
export { sha256 } from '@noble/hashes/sha2.js'
