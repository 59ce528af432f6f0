/** One text, as compressed by each format's tool. Neither Node nor logmr can compress these formats. */

/** 420,000 bytes, which is several blocks of bzip2 -1. */
export const ORIGINAL_TEXT = Array.from({ length: 30_000 }, (_, index) => `10.0.0.${index % 5} GET\n`).join("");

const BASE64 = {
  bzip2:
    "QlpoMTFBWSZTWWm1WwoAgS9eAAAQQAF8AAKABAAwALhEA000EA000BSpGjJpxIFWdoBYQC9QC0gFtALuCEpuIEZpAqwiClpAL7AgF0oCOUgVcp" +
    "AqykCn8xQVkmU1lEZrFlALdCXgAAEEABfAACgAQAMAC4RANNNBANNNAUqIMmnKQKtoBeIBeoBaQC2gFnqCEptQEZpAqxJBS1SBVhQEcSBV8kCr" +
    "iAWMCAP5igrJMprJ5DqrcAVZ7vAAAIIAC+AAFAAgAYAFwxANNNBGjQNAUqIMmnKQKtoBeIBewBaQC2gFnqCEptQEZpAqwSClqkCrCgI5SBV8QC" +
    "zhQEcpAgPMUFZJlNZ0XoYhAB/Ld4AABBAAXwAAoAEACAAhApVDI9QClQmg0+CFLIlJuJSdxKTxJSYkpNalIhMpUBuqCliSkF4EKWJVAcCFL4IU" +
    "uBCl+LuSKcKEh6IlfPA=",
  xz:
    "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj5fNvAJNdABiMAg2ItjsX3G01cBbJEX8XD6ypTHnI+T9Ok01NnHl2Ct7lO71/ExyVpk37jW6K1G1Wwb" +
    "jPQXZTEJ8IZfYcGgGWq8Dx1J21QfOFJAVFo0Hgy1E48ycn7+YNLm2OTpKnuRv/3i9nj861taSsLMFUmUDX6j2ZSRYrlflH+k7nUuKSBlYZnkSe" +
    "4tLkRvZU8HPQFfkAAAAAJq85p2qe5mYAAa8B8OYXAHVg9TixxGf7AgAAAAAEWVo=",
  zstd: "KLUv/QRoHAEAiDEwLjAuMC4wIEdFVAoxMjM0BgC8/0TIAIQDHAOcAH5BNr9EAAAAAQD9/0QegEUAAAABAG3zOQACEE83LA==",
};

export const COMPRESSED: readonly (readonly ["bzip2" | "xz" | "zstd", Buffer])[] = [
  ["bzip2", Buffer.from(BASE64.bzip2, "base64")],
  ["xz", Buffer.from(BASE64.xz, "base64")],
  ["zstd", Buffer.from(BASE64.zstd, "base64")],
];
