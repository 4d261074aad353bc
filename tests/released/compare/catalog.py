"""All scenes. Those with long visits come first, so that no core is idle at the end."""

import importlib

from alarm_scene import ALARM_SCENES
from released_scenes import RELEASED_SCENES
from shop_scenes import SHOP_SCENES

for module in "incident_scenes", "tracker_scenes", "note_scenes", "trace_scenes":  # Their decorators fill ALARM_SCENES.
    importlib.import_module(module)

SCENES = SHOP_SCENES + RELEASED_SCENES + ALARM_SCENES
