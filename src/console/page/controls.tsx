/** Buttons, menus and checkboxes. */

import type { ButtonHTMLAttributes, ComponentChildren, JSX } from "preact";

export type ButtonProps = ButtonHTMLAttributes<HTMLButtonElement>;

export const Button = ({
  kind = "",
  ...props
}: ButtonProps & { readonly kind?: "primary" | "quiet" | "" }): JSX.Element => (
  <button type="button" class={`btn ${kind}`} {...props} />
);

export const PrimaryButton = (props: ButtonProps): JSX.Element => <Button kind="primary" {...props} />;

/** A button without a border. */
export const QuietButton = (props: ButtonProps): JSX.Element => <Button kind="quiet" {...props} />;

/** A button that looks like a link. */
export const LinkButton = (props: ButtonProps): JSX.Element => <button type="button" class="link" {...props} />;

export type Options = readonly (readonly [value: string, text: string])[];

interface SelectProps {
  readonly label: string;
  /** The class of the label. */
  readonly class?: string;
  readonly name?: string;
  readonly value: string;
  readonly options: Options;
  onChange(value: string): void;
}

export const Select = ({ label, class: labelClass, options, onChange, ...props }: SelectProps): JSX.Element => (
  <label class={labelClass}>
    {label}
    <select class="field" {...props} onInput={({ currentTarget }) => onChange(currentTarget.value)}>
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  </label>
);

interface CheckboxProps {
  readonly value: string;
  readonly chosen: readonly string[];
  readonly disabled?: boolean;
  readonly children: ComponentChildren;
  onChange(chosen: readonly string[]): void;
}

/** Adds `value` to a list, or removes it. */
export function Checkbox({ value, chosen, disabled, children, onChange }: CheckboxProps): JSX.Element {
  const checked = chosen.includes(value);
  const toggle = (): void => onChange(checked ? chosen.filter((other) => other !== value) : [...chosen, value]);
  return (
    <label>
      <input type="checkbox" checked={checked} disabled={disabled} onChange={toggle} />
      {children}
    </label>
  );
}

/** `path` is an SVG path in a box of 16 by 16. */
export const Icon = ({ path, size = 14 }: { readonly path: string; readonly size?: number }): JSX.Element => (
  <svg class="icon" width={size} height={size} viewBox="0 0 16 16" aria-hidden="true">
    <path d={path} />
  </svg>
);

export const SearchIcon = (): JSX.Element => <Icon path="M11 11l3 3M12 7A5 5 0 1 1 2 7a5 5 0 0 1 10 0" size={16} />;
