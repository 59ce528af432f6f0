/**
 * Time zone abbreviations. Ambiguous ones follow GNU date: `CST` is US Central Time, and `IST` is India Standard Time.
 */

/**
 * Returns a zone's offset in minutes east of UTC, or i64.MIN_VALUE if it is unknown. `name` is a little-endian word.
 */
export function offsetOfZone(name: u64): i64 {
  if (name == 0x545348) return -600; // HST
  if (name == 0x54534b41) return -540; // AKST
  if (name == 0x545350) return -480; // PST
  if (name == 0x54444b41) return -480; // AKDT
  if (name == 0x54534d) return -420; // MST
  if (name == 0x544450) return -420; // PDT
  if (name == 0x545343) return -360; // CST
  if (name == 0x54444d) return -360; // MDT
  if (name == 0x545345) return -300; // EST
  if (name == 0x544443) return -300; // CDT
  if (name == 0x544c43) return -240; // CLT
  if (name == 0x545341) return -240; // AST
  if (name == 0x544445) return -240; // EDT
  if (name == 0x54534e) return -210; // NST
  if (name == 0x545242) return -180; // BRT
  if (name == 0x545241) return -180; // ART
  if (name == 0x54534c43) return -180; // CLST
  if (name == 0x544441) return -180; // ADT
  if (name == 0x54444e) return -150; // NDT
  if (name == 0x435455) return 0; // UTC
  if (name == 0x544d47) return 0; // GMT
  if (name == 0x544355) return 0; // UCT
  if (name == 0x5455) return 0; // UT
  if (name == 0x544557) return 0; // WET
  if (name == 0x54534557) return 60; // WEST
  if (name == 0x545342) return 60; // BST
  if (name == 0x544543) return 60; // CET
  if (name == 0x54454d) return 60; // MET
  if (name == 0x5a454d) return 60; // MEZ
  if (name == 0x544157) return 60; // WAT
  if (name == 0x54534543) return 120; // CEST
  if (name == 0x5453454d) return 120; // MEST
  if (name == 0x5a53454d) return 120; // MESZ
  if (name == 0x544545) return 120; // EET
  if (name == 0x544143) return 120; // CAT
  if (name == 0x54534153) return 120; // SAST
  if (name == 0x54534545) return 180; // EEST
  if (name == 0x4b534d) return 180; // MSK
  if (name == 0x544145) return 180; // EAT
  if (name == 0x545254) return 180; // TRT
  if (name == 0x544b50) return 300; // PKT
  if (name == 0x545349) return 330; // IST
  if (name == 0x424957) return 420; // WIB
  if (name == 0x544753) return 480; // SGT
  if (name == 0x544b48) return 480; // HKT
  if (name == 0x54535741) return 480; // AWST
  if (name == 0x54534a) return 540; // JST
  if (name == 0x54534b) return 540; // KST
  if (name == 0x54534341) return 570; // ACST
  if (name == 0x54534541) return 600; // AEST
  if (name == 0x54444341) return 630; // ACDT
  if (name == 0x54444541) return 660; // AEDT
  if (name == 0x54535a4e) return 720; // NZST
  if (name == 0x54445a4e) return 780; // NZDT
  return i64.MIN_VALUE;
}

/** The name that means the zone of the log, packed as for {@link offsetOfZone}, or 0. See `TimeZone.abbreviation`. */
export let logZoneName: u64 = 0;

export function useLogZoneName(name: u32): void {
  logZoneName = name;
}
