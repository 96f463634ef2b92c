'use client';

export { useClient, useStatus } from './client.js';
export { type RoomListState, useRoomList } from './room-list.js';
export { type RoomState, useRoom } from './room.js';
export { type Read, useDirectory, usePins, usePresence, useRoomDetails, useTotals } from './reads.js';
