import type { ComponentChildren, JSX, TargetedEvent } from "preact";
import { useRef } from "preact/hooks";
import type { ButtonProps } from "./controls.js";
import { useAbortable, useWindowEvent } from "./effects.js";

interface PopoverProps {
  readonly label: ComponentChildren;
  /** The class of the button. `btn menu` has an arrow. */
  readonly class: string;
  readonly children: ComponentChildren;
  /** Aligns the panel with the end of the button instead of its start. */
  readonly alignsEnd?: boolean;
}

/** Closes the popover that contains `element`, and returns the focus to its button. */
export function closePopover(element: Element | null): void {
  const details = element?.closest("details");
  details?.removeAttribute("open");
  details?.querySelector("summary")?.focus();
}

/** A button of a menu, which closes when it is pressed. */
export function MenuItem({ onClick, ...props }: Omit<ButtonProps, "onClick"> & { onClick(): void }): JSX.Element {
  const press = ({ currentTarget }: TargetedEvent<HTMLElement>): void => {
    closePopover(currentTarget);
    onClick();
  };
  return <button type="button" {...props} onClick={press} />;
}

/** The label of a menu that shows its choice, such as `In web`. */
export const MenuLabel = ({ name, value }: Readonly<Record<"name" | "value", string>>): JSX.Element => (
  <span class="clip">
    <span class="muted">{name}</span> {value}
  </span>
);

/** A button that opens a panel. Esc or a click elsewhere closes it. */
export function Popover({ label, class: summaryClass, children, alignsEnd }: PopoverProps): JSX.Element {
  const details = useRef<HTMLDetailsElement>(null);
  useWindowEvent("pointerdown", ({ target }) => {
    if (target instanceof Node && !details.current?.contains(target)) details.current?.removeAttribute("open");
  });
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== "Escape" || !details.current?.open) return;
    event.preventDefault();
    closePopover(details.current);
  };
  useAbortable((signal) => addEventListener("keydown", onKey, { signal, capture: true }), []);
  // The button may be anywhere in a row that wraps, so the panel is moved back into the window.
  const keepInWindow = (): void => {
    const panel = details.current?.querySelector<HTMLElement>(":scope > .popup");
    if (!panel || !details.current?.open) return;
    panel.style.translate = "";
    const { left, right } = panel.getBoundingClientRect();
    panel.style.translate = `${Math.max(-left, Math.min(0, document.documentElement.clientWidth - right))}px`;
  };
  return (
    <details class={alignsEnd ? "popover aligns-end" : "popover"} ref={details} onToggle={keepInWindow}>
      <summary class={summaryClass}>{label}</summary>
      <div class="popup floating">{children}</div>
    </details>
  );
}
