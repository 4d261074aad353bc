"""The shop's topics, and the records that it writes to them. The customers and the providers are made up."""

from random import Random
from typing import Any, Dict, Optional, Union

ORDERS, PAYMENTS, SHIPMENTS, MAILS = "shop.orders", "shop.payments", "shop.shipments", "shop.mails"
RETRIES, DEAD_LETTERS = "shop.orders-retry", "shop.payments-dlq"
SECOND_PARCEL_SECONDS = 300
TIMEOUT = 30
FIRST_NAMES = ["Zoë", "José", "Anaïs", "Søren", "Inês"]
FAMILIES = [("Müller", "DE"), ("Lefèvre", "FR"), ("Núñez", "ES"), ("Schäfer", "DE"), ("Côté", "FR"), ("García", "ES"),
            ("Weiß", "DE"), ("Dvořák", "FR")]
TOWNS = {"DE": ("Köln", "50667"), "FR": ("Lyon", "69001"), "ES": ("Málaga", "29001")}

Json = Dict[str, Any]
OrderId = Union[int, str]


def provider_of(number: int) -> str:
    return "Sunpay" if number % 4 == 0 else "Northpay"


def has_two_parcels(number: int) -> bool:
    return number % 10 == 3


def order(dice: Random, order_id: OrderId, customer: int, has_postcode: bool = True) -> Json:
    surname, country = FAMILIES[customer % len(FAMILIES)]
    city, postcode = TOWNS[country]
    return {
        "orderId": order_id,
        "customerId": f"C-{customer}",
        "customer": {"name": f"{FIRST_NAMES[customer % len(FIRST_NAMES)]} {surname}", "email": f"c{customer}@mail.example"},
        "status": "created",
        "total": dice.randint(500, 20000) / 100,
        "currency": "EUR",
        "address": {"city": city, "postcode": postcode if has_postcode else None, "country": country},
    }


def payment(dice: Random, created: Json, provider: str, why_declined: Optional[str]) -> Json:
    event = {
        "paymentId": f"P-{dice.getrandbits(32):08x}",
        "status": "paid",
        "order": {"id": created["orderId"], "amount": created["total"], "currency": created["currency"]},
        "shipTo": created["address"],
        "provider": provider,
    }
    if why_declined:
        event.update(status="declined", reason=why_declined)
    return event


def parcel(dice: Random, order_id: OrderId, number: int) -> Json:
    """Its events add a status to this."""
    return {"parcelId": f"{order_id}-{number}", "orderId": order_id, "carrier": dice.choice(["DHL", "UPS"])}


def mail(order_id: OrderId) -> Json:
    return {"orderId": order_id, "status": "sent", "template": "confirmation"}
