import js from "@eslint/js";
import globals from "globals";

const SINKS =
  "/^(innerHTML|outerHTML|insertAdjacentHTML|setHTMLUnsafe|dangerouslySetInnerHTML|srcdoc|createContextualFragment)$/";
const message = "Users' text stays text: build elements with ui/tags.js.";

export default [
  { ignores: ["build/", "target/"] },
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      eqeqeq: "error",
      "prefer-const": "error",
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-new-func": "error",
      "no-restricted-globals": ["error", { name: "DOMParser", message }],
      "no-restricted-syntax": [
        "error",
        { selector: `Identifier[name=${SINKS}]`, message },
        { selector: `Literal[value=${SINKS}]`, message },
        { selector: "MemberExpression[object.name='document'][property.name=/^write/]", message },
      ],
    },
  },
  { files: ["test/**"], languageOptions: { globals: globals.node } },
];
