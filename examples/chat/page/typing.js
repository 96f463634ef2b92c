// Who is typing. The signals are ephemeral messages, which are in no history.
const REPEAT_MS = 2_000;
const SHOWN_MS = 4_000;

export class Typing {
  #timers = new Map();
  #sentMs = 0;

  constructor(skein, channel, user, changed) {
    Object.assign(this, { skein, channel, user, changed });
  }

  announce() {
    if (Date.now() - this.#sentMs > REPEAT_MS) {
      this.#sentMs = Date.now();
      this.skein.publishEphemeral(this.channel, { typing: true }).catch(() => {});
    }
  }

  received({ ephemeral, change, author }) {
    if (!author || author.user === this.user || change) return;
    this.#stop(author.user);
    if (ephemeral) this.#timers.set(author.user, setTimeout(() => this.#stop(author.user), SHOWN_MS));
  }

  get text() {
    const users = [...this.#timers.keys()].sort();
    if (users.length > 3) return 'Several people are typing…';
    return users.length === 0 ? '' : `${users.join(', ')} ${users.length === 1 ? 'is' : 'are'} typing…`;
  }

  #stop(user) {
    clearTimeout(this.#timers.get(user));
    this.#timers.delete(user);
    this.changed();
  }
}
