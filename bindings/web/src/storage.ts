/** What the package needs of a place that keeps databases. opfs.ts and memory.ts implement it. */

/** An open file. This is a part of the browser's FileSystemSyncAccessHandle. */
export interface Slot {
  read(into: Uint8Array, options: { at: number }): number;
  write(from: Uint8Array, options: { at: number }): number;
  truncate(size: number): void;
  getSize(): number;
  flush(): void;
  close(): void;
}

/** The folder of one database, which no other tab or worker can use until release(). */
export interface Folder {
  names(): Promise<string[]>;
  /** Creates the file if it is missing. */
  open(name: string): Promise<Slot>;
  /** All files must be closed. */
  release(deletes: boolean): Promise<void>;
}

export interface Storage {
  /** Creates the folder if it is missing. */
  take(name: string): Promise<Folder>;
  names(): Promise<string[]>;
  /** Returns the bytes of a file without taking its folder, or none if it is missing. */
  peek(name: string, file: string): Promise<Uint8Array>;
  /** May be some seconds old. */
  space(): [totalBytes: number, freeBytes: number];
}
