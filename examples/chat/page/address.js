// The address names a room, and perhaps a thread and a message in it: #general?thread=12&around=40
import { channelOf, nameOf } from '../rules.js';

export function hashOf(channel, place = {}) {
  const query = new URLSearchParams(Object.entries(place).filter(([, value]) => value)).toString();
  return `#${encodeURIComponent(nameOf(channel))}${query && `?${query}`}`;
}

export function currentAddress() {
  const query = new URLSearchParams(`room=${location.hash.slice(1).replace('?', '&')}`);
  const [thread, around, at] = ['thread', 'around', 'at'].map((name) => Number(query.get(name)) || undefined);
  return { channel: channelOf(query.get('room') || 'general'), thread, around, at };
}
