/**
 * Recognizes the files that a container engine stores beside a container's log. They are not logs, and some have the container's
 * environment or secrets. The names are those of Docker (`container/container.go` in Moby) and of Podman, which adds `userdata`.
 */

/** Also as the temporary files from which Docker renames them. */
const DISTINCTIVE = /(?:^|\/)(?:\.tmp-)?(?:config\.v2|hostconfig)\.json\d*$/;
const IN_CONTAINER =
  /(?:^|\/)[0-9a-f]{64}\/(?:(?:userdata\/)?(?:config\.json|hostname|hosts|resolv\.conf(?:\.hash)?)$|(?:mounts|userdata)\/(?:secrets|shm)\/)/;

/** `path` has forward slashes, and should include the container's directory. */
export const isContainerMetadata = (path: string): boolean => DISTINCTIVE.test(path) || IN_CONTAINER.test(path);

/** Whether a glob's match is metadata that the glob does not name, as `*` followed by `/config.v2.json` would. */
export const isUnnamedMetadata = (path: string, glob: string): boolean =>
  isContainerMetadata(path) && glob.split("/").at(-1) !== path.split("/").at(-1);
