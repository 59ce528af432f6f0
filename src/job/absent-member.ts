/** A member that a submission waits for. */

/** A member that this node considers dead or away. */
export interface AbsentMember {
  readonly name: string;
  readonly absentMs: number;
  /** The longest that queries wait for it, measured from its departure. Undefined if it is not expected back. */
  readonly returnMs: number | undefined;
}
