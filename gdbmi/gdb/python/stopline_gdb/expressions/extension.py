"""Type extension, as gfortran describes it.

A polymorphic variable is a container. Its `_data` has the declared type, and its `_vptr` points to the table of the
dynamic type. An extended type has its parent as a first component, which is named like the parent's type.
"""
from typing import Any, List, Optional

import gdb  # type: ignore


def is_container(kind: Any) -> bool:
    kind = kind.strip_typedefs()
    return bool(kind.code == gdb.TYPE_CODE_STRUCT and (kind.name or "").startswith("__class_"))


def holds_array(container: Any) -> bool:
    """It looks only at the type, because gdb aborts at the array of a container that is not in memory."""
    return bool(container.strip_typedefs()["_data"].type.code == gdb.TYPE_CODE_ARRAY)


def is_parent(field: Any) -> bool:
    return bool(field.bitpos == 0 and field.type.code == gdb.TYPE_CODE_STRUCT and field.name == field.type.name)


def parents_with(kind: Any, component: str) -> Optional[List[str]]:
    """The parent components that lead to a component. None if the type does not have it."""
    fields = kind.fields() if kind.code == gdb.TYPE_CODE_STRUCT else []
    if any(one.name == component for one in fields):
        return []
    inner = parents_with(fields[0].type, component) if fields and is_parent(fields[0]) else None
    return None if inner is None else [fields[0].name, *inner]
