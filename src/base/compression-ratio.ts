/** Approximate ratio of decoded to encoded size. Most encoded logs are compressed. */
export const TYPICAL_COMPRESSION_RATIO = 10;
